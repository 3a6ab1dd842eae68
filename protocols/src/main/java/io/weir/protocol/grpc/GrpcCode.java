package io.weir.protocol.grpc;

/** gRPC status codes (google.rpc.Code), in numeric order. */
public enum GrpcCode {
    OK(200),
    /** The caller cancelled the call. */
    CANCELLED(499),
    UNKNOWN(500),
    INVALID_ARGUMENT(400),
    DEADLINE_EXCEEDED(504),
    NOT_FOUND(404),
    ALREADY_EXISTS(409),
    PERMISSION_DENIED(403),
    RESOURCE_EXHAUSTED(429),
    FAILED_PRECONDITION(400),
    ABORTED(409),
    OUT_OF_RANGE(400),
    UNIMPLEMENTED(501),
    INTERNAL(500),
    UNAVAILABLE(503),
    DATA_LOSS(500),
    UNAUTHENTICATED(401);

    private static final GrpcCode[] ALL = values();
    private static final int NUMBER_OF_TWO_DIGITS = 10;

    private final int httpStatus;

    GrpcCode(int httpStatus) {
        this.httpStatus = httpStatus;
    }

    /** The {@code grpc-status} value. */
    @SuppressWarnings("EnumOrdinal") // declared in the order of google.rpc.Code
    public int number() {
        return ordinal();
    }

    /** The HTTP mapping from google/rpc/code.proto. */
    public int httpStatus() {
        return httpStatus;
    }

    /** Unassigned numbers map to {@link #UNKNOWN} (gRPC's statuscodes document). */
    public static GrpcCode of(int number) {
        return number >= 0 && number < ALL.length ? ALL[number] : UNKNOWN;
    }

    /** Parses a {@code grpc-status} value; {@link #UNKNOWN} if it is not a number. */
    public static GrpcCode of(byte[] buffer, int start, int end) {
        int length = end - start;
        if (length < 1 || length > 2) {
            return UNKNOWN;
        }
        int number = 0;
        for (int i = start; i < end; i++) {
            if (buffer[i] < '0' || buffer[i] > '9') {
                return UNKNOWN;
            }
            number = number * NUMBER_OF_TWO_DIGITS + buffer[i] - '0';
        }
        return of(number);
    }

    /**
     * The code for an intermediary's response without {@code grpc-status} (gRPC's http-grpc-status-mapping). Use {@link
     * #ofGatewayStatus} for the gateway's own responses.
     */
    public static GrpcCode ofHttp(int status) {
        return switch (status) {
            case 400 -> INTERNAL;
            case 401 -> UNAUTHENTICATED;
            case 403 -> PERMISSION_DENIED;
            case 404 -> UNIMPLEMENTED;
            case 429, 502, 503, 504 -> UNAVAILABLE;
            default -> UNKNOWN;
        };
    }

    /** The code for one of the gateway's own problems. Clients retry only {@link #UNAVAILABLE}. */
    public static GrpcCode ofGatewayStatus(int status) {
        return switch (status) {
            case 400, 414, 415, 417, 422, 431 -> INVALID_ARGUMENT;
            case 401 -> UNAUTHENTICATED;
            case 403, 421 -> PERMISSION_DENIED;
            case 404, 405, 406, 501, 505 -> UNIMPLEMENTED;
            case 408, 504 -> DEADLINE_EXCEEDED;
            case 413, 429 -> RESOURCE_EXHAUSTED;
            case 500 -> INTERNAL;
            case 502, 503 -> UNAVAILABLE;
            default -> UNKNOWN;
        };
    }
}
