package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** In processes of their own: the form is chosen once in a process. */
@Tag("process")
class LoggingTest {
    @Test
    void textIsOneLineForEachEventWithACompactTrace() throws Exception {
        List<String> lines = said("TEXT");
        assertThat(lines.get(0)).endsWith(" INFO  Sample joined \"the | cluster\"");
        assertThat(OffsetDateTime.parse(lines.get(0).split(" ")[0]))
                .isCloseTo(OffsetDateTime.now(ZoneOffset.UTC), within(1, ChronoUnit.HOURS));
        assertThat(lines.get(1)).matches("\\S+ WARN  X said");
        assertThat(lines.get(2)).matches("\\S+ ERROR Sample failed");
        assertThat(lines.get(3)).isEqualTo("java.lang.IllegalArgumentException: root");
        assertThat(lines).hasSizeLessThan(16).noneMatch(line -> line.contains("not said"));
    }

    @Test
    void jsonIsOneObjectForEachEvent() throws Exception {
        List<JsonNode> events = new ArrayList<>();
        for (String line : said("JSON")) {
            events.add(DataFormat.JSON.mapper().readTree(line));
        }
        assertThat(events).hasSize(3);
        JsonNode first = events.get(0);
        assertThat(first.get("timestamp").asLong()).isPositive();
        assertThat(first.get("level").asString()).isEqualTo("INFO");
        assertThat(first.get("loggerName").asString()).isEqualTo("io.weir.node.app.Sample");
        assertThat(first.get("formattedMessage").asString()).isEqualTo("joined \"the\ncluster\"");
        assertThat(events.get(2).get("throwable").get("message").asString()).isEqualTo("outer");
    }

    @Test
    void anOperatorsOwnConfigurationStays(@TempDir Path folder) throws Exception {
        Path own = Files.writeString(folder.resolve("own.xml"), """
                <configuration>
                  <appender name="own" class="ch.qos.logback.core.ConsoleAppender">
                    <target>System.err</target><encoder><pattern>own %level%n%nopex</pattern></encoder>
                  </appender>
                  <root level="ERROR"><appender-ref ref="own"/></root>
                </configuration>
                """);

        assertThat(said("JSON", "-Dlogback.configurationFile=" + own)).containsExactly("own ERROR", "own ERROR");
    }

    @Test
    void aProcessWhoseLogIsNotReadGoesOnAndEnds() throws Exception {
        Process process = start("TEXT", "-Dfillers=2000");
        try {
            assertThat(process.waitFor(Await.MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process start(String form, String... flags) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m"));
        command.addAll(List.of(flags));
        command.addAll(List.of(LoggingProcess.class.getName(), form));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        return builder.start();
    }

    /** What a process writes to standard error; nothing goes to standard output. */
    private static List<String> said(String form, String... flags) throws IOException, InterruptedException {
        Process process = start(form, flags);
        List<String> lines = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertThat(process.getInputStream().readAllBytes()).isEmpty();
        assertThat(process.waitFor()).as("%s", lines).isZero();
        return lines;
    }
}
