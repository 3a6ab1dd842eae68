package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BackgroundOutputTest {
    @Test
    void aStalledReaderBlocksNoWriterAndTheLossIsReported() throws IOException {
        CompletableFuture<Boolean> reading = new CompletableFuture<>();
        ByteArrayOutputStream pipe = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                reading.join();
            }
        };
        AtomicLong dropped = new AtomicLong();
        try (BackgroundOutput output =
                new BackgroundOutput(new PrintStream(pipe, false, StandardCharsets.UTF_8), 6, dropped::addAndGet)) {
            output.start();
            for (int i = 0; i < 10; i++) {
                output.write((i + "\n").getBytes(StandardCharsets.UTF_8));
            }
            output.drain(Duration.ZERO);
            reading.complete(true);
            output.drain(Duration.ofMillis(Await.MILLIS));
            output.write("later\n".getBytes(StandardCharsets.UTF_8));
            output.drain(Duration.ofMillis(Await.MILLIS));
        }
        assertThat(pipe.toString(StandardCharsets.UTF_8)).isEqualTo("0\n1\n2\nlater\n");
        assertThat(dropped).hasValue(7);
    }
}
