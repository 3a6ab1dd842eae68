package io.weir.config.formation;

/** The I/O transport of the data plane. */
public enum Transport {
    /** The first available transport. */
    AUTO,
    IO_URING,
    EPOLL,
    NIO
}
