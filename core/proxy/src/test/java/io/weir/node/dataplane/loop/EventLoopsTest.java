package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.weir.node.support.EssentialThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
final class EventLoopsTest {
    @Test
    void anErrorThatEndsALoopEndsTheProcess() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        FailingLoop.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(3);
        assertThat(output).contains("the thread weir-loop", "the process ends", "injected");
    }

    /** Would exit with status 0 once its loop has ended. */
    public static final class FailingLoop implements IoHandler {
        public static void main(String[] args) {
            EssentialThreads.endProcessOnFailure(Runtime.getRuntime()::halt);
            EventLoops loops = new EventLoops(1, EventLoops.NAME, _ -> new FailingLoop());
            loops.execute(() -> {});
            loops.terminationFuture().awaitUninterruptibly();
        }

        @Override
        public int run(IoHandlerContext context) {
            throw new OutOfMemoryError("injected");
        }

        @Override
        public IoRegistration register(IoHandle handle) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void wakeup() {}

        @Override
        public boolean isCompatible(Class<? extends IoHandle> type) {
            return false;
        }
    }
}
