package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.NodeEnvironment;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/** The commands that need no cluster, such as {@code weir recover}, in the JVM of the test. */
public final class EmbeddedCommand {
    private EmbeddedCommand() {}

    /** Requires the exit status, and returns all that the command has printed. */
    public static synchronized String run(int status, Object... arguments) {
        String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = System.out;
        PrintStream err = System.err;
        int exit;
        try {
            System.setOut(divert(out, output));
            System.setErr(divert(err, output));
            exit = Main.execute(List.of(words), NodeEnvironment.ofProcess());
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        assertThat(exit)
                .as("weir %s: %s", String.join(" ", words), output.toString(UTF_8))
                .isEqualTo(status);
        return output.toString(UTF_8);
    }

    /** Nodes log on their own threads meanwhile. */
    private static PrintStream divert(PrintStream others, ByteArrayOutputStream own) {
        Thread caller = Thread.currentThread();
        OutputStream byThread = new OutputStream() {
            @Override
            public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (Thread.currentThread().equals(caller)) {
                    own.write(bytes, offset, length);
                } else {
                    others.write(bytes, offset, length);
                }
            }
        };
        return new PrintStream(byThread, true, UTF_8);
    }
}
