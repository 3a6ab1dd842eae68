/** The request formats of model APIs, and the policy {@code models}, which chooses their providers. */
@NullMarked
package io.weir.node.models;

import org.jspecify.annotations.NullMarked;
