package io.weir.node.testkit;

/** One run of a node, as a process or in the JVM of the test. */
public interface TestNode extends AutoCloseable {
    boolean isAlive();

    /** Ends it as SIGKILL does, and waits for its end. */
    void kill();

    /** Stops it as SIGTERM does, and returns its exit status. */
    int terminate();

    /** Its exit status. */
    int awaitEnd();

    /** Its log so far, with that of earlier runs. */
    String output();

    @Override
    void close();
}
