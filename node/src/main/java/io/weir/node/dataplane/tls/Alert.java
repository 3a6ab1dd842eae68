package io.weir.node.dataplane.tls;

/** A fatal alert for a hello rejected before any engine sees it (RFC 8446 §6). Sent unencrypted, as there are no keys yet. */
public enum Alert {
    DECODE_ERROR(50),
    UNRECOGNIZED_NAME(112),
    NO_APPLICATION_PROTOCOL(120);

    private final int number;

    Alert(int number) {
        this.number = number;
    }

    /** The alert as a TLS record. */
    public byte[] bytes() {
        return new byte[] {21, 3, 3, 0, 2, 2, (byte) number};
    }
}
