package io.weir.node.admin;

import io.weir.node.state.AdminRole;

/**
 * The authenticated client.
 *
 * @param name of the token, certificate or subject; recorded in the history and the audit log
 * @param address the client address, without port
 */
record Caller(String name, AdminRole role, String address) {
    /** The caller of endpoints that need no authentication. */
    static final Caller ANYBODY = new Caller("", AdminRole.VIEWER, "");
}
