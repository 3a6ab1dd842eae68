package io.weir.node.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.weir.config.model.EnumNames;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Configures Logback, which finds this class as a service. It is code because reading XML takes a twentieth of a node's start. Logs
 * go to standard error, since the access log may use standard output.
 */
public final class Logging extends ContextAwareBase implements Configurator {
    private static final int MAX_QUEUED_BYTES = 1 << 20;
    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(2);

    private static volatile @Nullable Format selected;
    private static volatile @Nullable BackgroundOutput background;

    public enum Format {
        /** One human-readable line per event. */
        TEXT,
        /** A JSON object for each event. */
        JSON;

        /** As on the command line: {@code text}, {@code json}. */
        @Override
        public String toString() {
            return EnumNames.of(this);
        }
    }

    /**
     * Selects the format of a node's log, which is written in the background. Has no effect after the first logger is created, or if
     * {@code -Dlogback.configurationFile} is set.
     */
    public static void use(Format format) {
        selected = format;
    }

    /** Waits up to 2 s for the log to be written. Call before {@link Runtime#halt}; an ordinary exit does it by itself. */
    public static void flush() {
        BackgroundOutput output = background;
        if (output != null) {
            output.drain(FLUSH_LIMIT);
        }
    }

    private static OutputStream inBackground(LoggerContext loggers) {
        BackgroundOutput output = new BackgroundOutput(
                System.err,
                MAX_QUEUED_BYTES,
                count -> loggers.getLogger(Logging.class)
                        .warn(
                                "{} events are missing from this log, because standard error was not read in time",
                                count));
        output.start();
        background = output;
        Runtime.getRuntime().addShutdownHook(new Thread(Logging::flush, "weir-node-log-flush"));
        return output;
    }

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        if (System.getProperty("logback.configurationFile") != null
                || selected == null && Logging.class.getResource("/logback-test.xml") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Encoder<ILoggingEvent> encoder = selected == Format.JSON ? json() : text();
        encoder.setContext(loggers);
        encoder.start();
        RepeatFilter repeats = new RepeatFilter();
        repeats.addLogger("org.apache.pekko");
        repeats.addLogger("io.weir.node.membership.NamesakesTrust");
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setContext(loggers);
        appender.setEncoder(encoder);
        appender.setOutputStream(selected == null ? System.err : inBackground(loggers));
        appender.addFilter(repeats);
        appender.start();
        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(appender);
        loggers.getLogger("io.weir").setLevel(Level.INFO);
        // It warns of each election. The log reports what operators need to know.
        loggers.getLogger("io.microraft").setLevel(Level.OFF);
        quietPekko(loggers);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static Encoder<ILoggingEvent> text() {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(new TextLayout());
        return encoder;
    }

    private static Encoder<ILoggingEvent> json() {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithContext(false);
        encoder.setWithMarkers(false);
        encoder.setWithMDC(false);
        encoder.setWithKVPList(false);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithFormattedMessage(true);
        return encoder;
    }

    private static void quietPekko(LoggerContext loggers) {
        // Ordinary ends of connections, and failures that Weir reports itself.
        limit(loggers, Level.OFF, "stream.Materializer", "io.TcpListener");
        // Weir reports who joins, is unreachable or is removed, with the names of the nodes.
        limit(loggers, Level.OFF, "cluster.sbr");
        limit(loggers, Level.ERROR, "cluster.Cluster", "cluster.JoinSeedNodeProcess", "remote.artery.Association");
        // A removed node is told so a hundred times by each of the others. It joins again by itself.
        limit(loggers, Level.ERROR, "remote.artery.ArteryTransport");
        // It warns of plain text even on loopback. Weir warns where other machines can connect.
        limit(loggers, Level.ERROR, "remote.RemoteActorRefProvider", "cluster.ClusterActorRefProvider");
        // Late heartbeats on a busy machine. Weir reports pauses itself.
        limit(loggers, Level.ERROR, "remote.PhiAccrualFailureDetector", "cluster.ClusterHeartbeat");
        // Sharding retries while nodes start or are missing. Weir counts what waits for a shard.
        limit(loggers, Level.OFF, "cluster.sharding.DDataShardCoordinator");
        limit(loggers, Level.ERROR, "cluster.sharding");
        // Timeouts of a shutdown whose peers are gone. Weir reports a shutdown that hangs.
        limit(loggers, Level.ERROR, "remote.artery.FlushOnShutdown", "remote.artery.FlushBeforeDeathWatchNotification");
        limit(loggers, Level.ERROR, "actor.CoordinatedShutdown");
    }

    private static void limit(LoggerContext loggers, Level level, String... pekkoNames) {
        for (String name : pekkoNames) {
            loggers.getLogger("org.apache.pekko." + name).setLevel(level);
        }
    }
}
