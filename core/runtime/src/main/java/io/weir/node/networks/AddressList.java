package io.weir.node.networks;

import io.weir.node.state.AddressLists;
import io.weir.node.state.DataSource;

/** A list of networks that a node keeps current. */
interface AddressList extends DataSource, AddressLists.Source {}
