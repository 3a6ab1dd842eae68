package io.weir.node.state;

/** Counts the bytes of an open TCP connection. Confined to its loop; does not allocate. */
public interface TcpMeter {
    /** Counts nothing. */
    TcpMeter NONE = new TcpMeter() {
        @Override
        public void in(int bytes) {}

        @Override
        public void out(int bytes) {}

        @Override
        public void closed() {}
    };

    /** From the client. */
    void in(int bytes);

    /** To the client. */
    void out(int bytes);

    /** Called once on close. */
    void closed();
}
