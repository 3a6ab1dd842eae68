package io.weir.node.certificates;

/** A certificate cannot be used. The message is shown after its name and contains no secrets. */
public final class UnusableCertificateException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableCertificateException(String reason) {
        super(reason);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
