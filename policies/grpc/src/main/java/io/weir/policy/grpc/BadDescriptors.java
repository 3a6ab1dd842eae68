package io.weir.policy.grpc;

/** An unusable descriptor set. The message is meant to follow the file name. */
final class BadDescriptors extends Exception {
    private static final long serialVersionUID = 1L;

    BadDescriptors(String message) {
        super(message);
    }
}
