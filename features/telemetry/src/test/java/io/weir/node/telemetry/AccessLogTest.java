package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.support.PeriodicWork;
import io.weir.node.telemetry.LineWriter.LineSink;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("wire")
class AccessLogTest {
    @TempDir
    private Path folder;

    @Test
    void linesOfAllLoopsAreInTheFileWhenItIsClosed() throws IOException {
        Path path = folder.resolve("access.log");
        Telemetry telemetry =
                Telemetry.start(new NodeSettings.AccessLog(new NodeSettings.Target.File(path), 1 << 20, 3));
        TrafficRecorder first = telemetry.forLoop(0);
        TrafficRecorder second = telemetry.forLoop(1);
        for (int i = 0; i < 300; i++) {
            first.exchangeEnded(new SampleExchange());
            second.exchangeEnded(new SampleExchange().answered(404, "no-route"));
        }
        telemetry.close();
        List<String> lines = Files.readAllLines(path);
        assertThat(lines).hasSize(600).allMatch(line -> line.startsWith("{\"time\":") && line.endsWith("}"));
        assertThat(lines).filteredOn(line -> line.contains("no-route")).hasSize(300);
        assertThat(telemetry.metricsText(false)).contains("weir_access_log_dropped_total 0.0");
    }

    @Test
    void linesAppearWithoutBeingAskedFor() {
        Path path = folder.resolve("access.log");
        Telemetry telemetry =
                Telemetry.start(new NodeSettings.AccessLog(new NodeSettings.Target.File(path), 1 << 20, 3));
        telemetry.forLoop(0).exchangeEnded(new SampleExchange());
        Await.until(() -> "no line in the file", () -> size(path) > 0);
        telemetry.close();
    }

    @Test
    void aSlowDiskStopsNobodyAndEveryLineIsWrittenOrCounted() {
        SlowSink sink = new SlowSink();
        AccessLog log = AccessLog.to(sink, SampleNode.OFF, InstantSource.system(), new PeriodicWork());
        AccessLog.ForLoop loop = Objects.requireNonNull(log.forLoop());
        int lines = 20_000;
        for (int i = 0; i < lines; i++) {
            loop.log(new SampleExchange());
        }
        assertThat(log.dropped()).isPositive();
        sink.disk.countDown();
        log.close();
        assertThat(sink.lines.get() + log.dropped()).isEqualTo(lines);
    }

    @Test
    void aFileThatCannotBeWrittenCostsItsLinesUntilItCan() throws IOException {
        Path blocked = folder.resolve("logs");
        Files.writeString(blocked, "a file where the folder should be");
        AccessLog log = AccessLog.start(
                new NodeSettings.AccessLog(new NodeSettings.Target.File(blocked.resolve("access.log")), 1 << 20, 1),
                InstantSource.system(),
                new PeriodicWork());
        AccessLog.ForLoop loop = Objects.requireNonNull(log.forLoop());
        loop.log(new SampleExchange());
        Await.until(() -> "not counted", () -> log.dropped() == 1);
        Files.delete(blocked);
        Await.until(() -> "not written again", () -> {
            loop.log(new SampleExchange());
            return size(blocked.resolve("access.log")) > 0;
        });
        log.close();
    }

    @Test
    void nothingRunsWhenItIsOff() {
        assertThat(AccessLog.start(SampleNode.OFF, InstantSource.system(), new PeriodicWork())
                        .forLoop())
                .isNull();
    }

    private static long size(Path path) {
        try {
            return Files.exists(path) ? Files.size(path) : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    /** Takes nothing before {@link #disk} is opened. */
    private static final class SlowSink implements LineSink {
        final CountDownLatch disk = new CountDownLatch(1);
        final AtomicLong lines = new AtomicLong();

        @Override
        public void write(ByteBuffer chunk) throws IOException {
            try {
                disk.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            String text = StandardCharsets.US_ASCII.decode(chunk).toString();
            assertThat(text).endsWith("\n");
            lines.addAndGet(text.lines().count());
        }

        @Override
        public String name() {
            return "a slow disk";
        }

        @Override
        public void close() {}
    }

    private static Telemetry start(String... settings) throws Exception {
        List<String> sets =
                Stream.of(settings).map(one -> "weir.access-log." + one).toList();
        return Telemetry.start(
                NodeSettingsReader.read(new NodeSettingsReader.SettingSources(Optional.empty(), sets, Map.of(), "box"))
                        .accessLog());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "filter.status=[5xx, 400-404] | sample=100% | 404 503",
                "filter.status=[\"503\"] | filter.slower-than=1s | 201 503",
                "filter.status=200-599 | filter.routes=[r200,r404] | 200 404",
                "filter.status=2xx | filter.exclude-routes=r200 | 201",
                "sample-routes=[r404=100%, r200=0%] | sample=0% | 404",
                "sample-routes=r200=0% | filter.status=2xx | 201",
                "filter.status=2xx | sample=0% | ''"
            })
    void filtersChooseTheRequests(String one, String other, String logged) throws Exception {
        Path path = Files.createFile(folder.resolve("log"));
        try (Telemetry telemetry = start("output=" + path, "format={status}", one, other)) {
            TrafficRecorder loop = telemetry.forLoop(0);
            for (int status : new int[] {200, 201, 404, 429, 503}) {
                SampleExchange exchange = new SampleExchange()
                        .on(SampleExchange.route(status, "r" + status))
                        .answered(status, null);
                exchange.endNanos += status == 201 ? 2_000_000_000L : 0;
                loop.exchangeEnded(exchange);
            }
        }
        assertThat(String.join(" ", Files.readAllLines(path))).isEqualTo(logged);
    }

    @Test
    void syslogGetsOneMessageForEachLine() throws Exception {
        String message = "<190>1 \\S+Z \\S+ weir - access - 200";
        try (DatagramSocket udp = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                ServerSocket tcp = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            for (String output : List.of(
                    "syslog://127.0.0.1:" + udp.getLocalPort(),
                    "syslog+tcp://127.0.0.1:" + tcp.getLocalPort(),
                    "syslog+framed://127.0.0.1:" + tcp.getLocalPort())) {
                try (Telemetry telemetry = start("output=" + output, "format={status}")) {
                    TrafficRecorder loop = telemetry.forLoop(0);
                    loop.exchangeEnded(new SampleExchange());
                    loop.exchangeEnded(new SampleExchange());
                }
            }
            udp.setSoTimeout(Await.MILLIS);
            tcp.setSoTimeout(Await.MILLIS);
            for (int i = 0; i < 2; i++) {
                DatagramPacket packet = new DatagramPacket(new byte[500], 500);
                udp.receive(packet);
                assertThat(new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII))
                        .matches(message);
            }
            try (Socket stream = tcp.accept()) {
                assertThat(new String(stream.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                        .matches("(" + message + "\n){2}");
            }
            try (Socket stream = tcp.accept()) {
                String[] framed =
                        new String(stream.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).split(" ", 2);
                assertThat(framed[1].substring(0, Integer.parseInt(framed[0]))).matches(message);
                assertThat(framed[1]).matches(message + "\\d+ " + message);
            }
        }
    }
}
