package io.weir.node.networks;

import io.weir.node.state.AddressLists;
import io.weir.node.state.DataSource;
import io.weir.node.state.decide.AddressSet;
import java.time.Instant;
import java.util.List;

/**
 * A list of networks that a node keeps current. A blank one may have lost its last network, or its writer may have failed. So it grants
 * nothing, and goes on denying what it has denied.
 */
abstract class AddressList implements DataSource, AddressLists.Source {
    private static final AddressSet NONE = new AddressSet(List.of());

    final Status status;
    private volatile AddressSet lastGood = NONE;
    private volatile boolean known;
    private volatile boolean blank;

    AddressList(String name) {
        status = new Status(name);
    }

    final void use(AddressSet read, Instant date) {
        lastGood = read;
        known = true;
        blank = false;
        status.succeeded(read.size(), date);
    }

    final void becomeBlank(AddressListParser.BlankException cause) {
        blank = true;
        status.warn(cause.getMessage() + "; it admits nobody, and in deny "
                + (known ? "its last good networks stay in use" : "it closes its routes"));
    }

    final boolean isBlank() {
        return blank;
    }

    @Override
    public final AddressSet networks() {
        return lastGood;
    }

    @Override
    public final boolean isKnown() {
        return known;
    }

    /** The same list for a field that gives its clients more than others get. */
    final AddressLists.Source granting() {
        return () -> blank ? NONE : lastGood;
    }

    @Override
    public final Status status() {
        return status;
    }
}
