package io.weir.config.formation;

import static io.weir.config.formation.SettingTypes.DURATION;
import static io.weir.config.formation.SettingTypes.ROUTE_SHARE;
import static io.weir.config.formation.SettingTypes.SIZE;
import static io.weir.config.formation.SettingTypes.TEXT;

import io.weir.config.formation.NodeSettings.Target;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Reads {@code weir.access-log}. */
public final class AccessLogSettingsReader {
    static final Setting.Group SETTINGS = new Setting.Group("weir.access-log.");

    private static final ValueType<String> ROUTE = TEXT.expecting("names of routes");

    private static final Setting<Target> OUTPUT = SETTINGS.value(
                    "output",
                    ValueType.text(
                            "`off`, `stdout`, `otlp`, path, URL of syslog",
                            AccessLogSettingsReader::target,
                            "off, stdout, otlp, a file, syslog://HOST:PORT, syslog+tcp://HOST:PORT or syslog+framed://HOST:PORT"))
            .byDefault("off")
            .about(
                    "Where the lines go. `otlp` sends them to a [collector](reference/opentelemetry.md#metrics-and-access-log)."
                            + " `syslog://HOST:PORT` uses UDP, and `syslog` alone is port 514 of this machine. `syslog+tcp://HOST:PORT` sends a line"
                            + " feed after each message. `syslog+framed://HOST:PORT` sends the length before it, as the source `syslog()` of"
                            + " syslog-ng expects. Messages follow RFC 5424, with the facility local7. `weir.access-log = stdout` is short for this setting.");
    private static final Setting<String> FORMAT = SETTINGS.value(
                    "format", TEXT.expecting("json, common, combined or a template"))
            .byDefault("json")
            .about("The form of a line: `json`, `common`, `combined`, or a template such as"
                    + " `{time} {client} \"{requestLine}\" {status} {header:X-Tenant}`.");
    private static final Setting<String> FIELDS = SETTINGS.list("fields", TEXT.expecting("names of fields"))
            .about(
                    "More [fields](reference/access-log.md#fields) for each line. Text formats get them at the end, in quotes."
                            + " `-NAME` removes a field from `json`.");
    private static final Setting<List<Integer>> STATUS = SETTINGS.list(
                    "filter.status",
                    ValueType.text(
                            "status such as `429`, `5xx` or `400-404`",
                            AccessLogSettingsReader::statuses,
                            "statuses such as 429, 5xx or 400-404"))
            .about("Logs only the requests that have one of these statuses, or that `filter.slower-than` selects.");
    private static final Setting<Duration> SLOWER_THAN = SETTINGS.value("filter.slower-than", DURATION)
            .byDefault("0s")
            .about(
                    "Logs only the requests that took longer, or that `filter.status` selects. With 0s, the time does not matter.");
    private static final Setting<String> ROUTES = SETTINGS.list("filter.routes", ROUTE)
            .about("Logs only the requests of these routes. Write a version of an API as `API/VERSION`.");
    private static final Setting<String> EXCLUDE_ROUTES =
            SETTINGS.list("filter.exclude-routes", ROUTE).about("Logs no request of these routes.");
    private static final Setting<Double> SAMPLE = SETTINGS.value(
                    "sample",
                    ValueType.text(
                            "0% to 100%, with decimals", SettingTypes::share, "a percentage such as 10% or 0.5%"))
            .byDefault("100%")
            .about("The share that is logged of the requests that pass the filter. They are chosen at random.");
    private static final Setting<Map.Entry<String, Double>> SAMPLE_ROUTES = SETTINGS.list("sample-routes", ROUTE_SHARE)
            .about("Other shares for some routes, such as `[\"health=1%\", \"shop/v1=100%\"]`.");
    private static final Setting<Long> ROTATE =
            SETTINGS.value("rotate", SIZE).byDefault("100MiB").about("The size at which a file is rotated.");
    private static final Setting<Integer> KEEP = SETTINGS.value("keep", ValueType.integer(0, 1000))
            .byDefault("5")
            .about("The number of rotated files that are kept.");

    private AccessLogSettingsReader() {}

    static NodeSettings.AccessLog read(SettingReader reader) {
        return new NodeSettings.AccessLog(
                reader.get(OUTPUT),
                reader.get(ROTATE),
                reader.get(KEEP),
                reader.get(FORMAT),
                reader.list(FIELDS),
                filter(reader));
    }

    private static NodeSettings.LogFilter filter(SettingReader reader) {
        Set<Integer> statuses = new HashSet<>();
        reader.list(STATUS).forEach(statuses::addAll);
        return new NodeSettings.LogFilter(
                statuses,
                reader.get(SLOWER_THAN),
                Set.copyOf(reader.list(ROUTES)),
                Set.copyOf(reader.list(EXCLUDE_ROUTES)),
                reader.get(SAMPLE),
                reader.map(SAMPLE_ROUTES));
    }

    /** Parses {@code 429}, {@code 5xx} or {@code 400-404}. */
    public static Optional<List<Integer>> statuses(String text) {
        String[] range = text.replaceFirst("(?i)^([1-5])xx$", "$100-$199").split("-", 2);
        return ValueParsers.integer(range[0], 0, 599)
                .flatMap(from -> ValueParsers.integer(range[range.length - 1], from, 599)
                        .map(to -> IntStream.rangeClosed(from, to).boxed().toList()));
    }

    private static Optional<Target> target(String text) {
        String[] url = (text.equals("syslog") ? "syslog://127.0.0.1" : text).split("://", 2);
        if (url.length == 2) {
            return SettingTypes.server(url[1])
                    .or(() -> SettingTypes.server(url[1] + ":514"))
                    .filter(_ -> url[0].matches("syslog(\\+tcp|\\+framed|\\+udp)?"))
                    .map(server -> new Target.Syslog(
                            server, url[0].endsWith("tcp") || url[0].endsWith("framed"), url[0].endsWith("framed")));
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "off", "false" -> Optional.of(new Target.Off());
            case "otlp" -> Optional.of(new Target.Otlp());
            case "stdout" -> Optional.of(new Target.Stdout());
            default -> SettingTypes.path(text).map(Target.File::new);
        };
    }
}
