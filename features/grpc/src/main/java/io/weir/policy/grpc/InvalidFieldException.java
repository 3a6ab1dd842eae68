package io.weir.policy.grpc;

import io.weir.config.json.JsonPointer;
import io.weir.protocol.http.Problem.Fault;
import org.jspecify.annotations.Nullable;

/** A client value is invalid for its field. Expected, so it carries no stack trace. */
final class InvalidFieldException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Fault fault;

    InvalidFieldException(InputLocation at, String expected) {
        super(expected, null, false, false);
        fault = at.fault(expected);
    }

    Fault fault() {
        return fault;
    }

    /**
     * The location of a parameter or body value. Formatted only for errors.
     *
     * @param outer null for a parameter or the whole body
     * @param name the parameter, or the member or index in {@code outer}
     */
    record InputLocation(@Nullable InputLocation outer, String name) {
        /** The whole body. */
        static final InputLocation BODY = new InputLocation(null, "");

        private static final int MAX_LENGTH = 200;

        static InputLocation parameter(String kind, String name) {
            return new InputLocation(null, kind + ':' + name);
        }

        InputLocation member(String member) {
            return new InputLocation(this, member);
        }

        InputLocation item(int index) {
            return new InputLocation(this, Integer.toString(index));
        }

        Fault fault(String detail) {
            return outer == null && !name.isEmpty()
                    ? new Fault(Fault.In.PARAMETER, shortened(name), detail)
                    : Fault.at(shortened(pointer()), detail);
        }

        /** RFC 6901. */
        private String pointer() {
            return outer == null ? name : outer.pointer() + '/' + JsonPointer.escaped(name);
        }

        /** Truncates, so that client input cannot inflate the error response. */
        private static String shortened(String place) {
            return place.length() <= MAX_LENGTH ? place : place.substring(0, MAX_LENGTH) + "...";
        }
    }
}
