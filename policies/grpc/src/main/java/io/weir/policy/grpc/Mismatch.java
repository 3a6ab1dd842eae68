package io.weir.policy.grpc;

import io.weir.protocol.http.Problem.Fault;

/** A client value is invalid for its field. Expected, so it carries no stack trace. */
final class Mismatch extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Fault fault;

    Mismatch(At at, String expected) {
        super(expected, null, false, false);
        fault = at.fault(expected);
    }

    Fault fault() {
        return fault;
    }
}
