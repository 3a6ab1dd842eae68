package io.weir.config.parse;

import io.weir.config.model.Route.Action;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the fields beside {@code to} of a route or of a version of an API. */
final class ForwardingReader {
    private static final String MIRROR = "a mapping such as { to: orders-next, share: 10% }";
    private static final Pattern PERCENTILE = Pattern.compile("p[5-9]\\d(\\.\\d)?");
    private static final int MAX_MIRRORS = 8;

    private ForwardingReader() {}

    static Action read(Action action, MappingReader fields) {
        Action.Forward forward = read(action instanceof Action.Forward to ? to : new Action.Forward(List.of()), fields);
        return action instanceof Action.Forward ? forward : action;
    }

    static Action.Forward read(Action.Forward to, MappingReader fields) {
        Action.Forward forward = new Action.Forward(
                to.targets(),
                UpstreamReader.overrides(fields),
                UpstreamReader.upstreamKey(fields, "split-by"),
                mirrors(fields),
                fields.child("hedge", "a mapping such as { after: p95, budget: 5% }")
                        .map(ForwardingReader::hedge),
                host(fields));
        for (String field : List.of("timeouts", "retry", "importance", "split-by", "mirror", "hedge", "host")) {
            if (fields.has(field) && !fields.has("to") && to.targets().isEmpty()) {
                fields.mistake(field, "has no effect without an upstream", field + " only beside to");
            }
        }
        return forward;
    }

    static Optional<String> host(MappingReader fields) {
        return fields.value("host", UpstreamReader::host, "a host name, optionally with a port");
    }

    private static Action.Hedge hedge(MappingReader fields) {
        String after = fields.value(
                        "after", ForwardingReader::after, "a percentile from p50 to p99.9, or a duration from 1ms")
                .orElse("p95");
        Action.Hedge hedge = new Action.Hedge(
                Units.duration(after).orElse(Duration.ZERO),
                after.startsWith("p") ? Double.parseDouble(after.substring(1)) : 0,
                fields.share("budget", 0.05),
                fields.flag("idempotent", false));
        fields.end();
        return hedge;
    }

    private static Optional<String> after(String text) {
        boolean valid = PERCENTILE.matcher(text).matches()
                || Units.duration(text).filter(delay -> delay.toMillis() >= 1).isPresent();
        return valid ? Optional.of(text) : Optional.empty();
    }

    private static List<Action.Mirror> mirrors(MappingReader fields) {
        Set<String> seen = new HashSet<>();
        List<Action.Mirror> mirrors =
                fields.items("mirror", MIRROR, (item, path) -> mirror(fields.item(item, path, MIRROR), seen));
        if (mirrors.size() > MAX_MIRRORS) {
            fields.mistake("mirror", "has " + mirrors.size() + " items", "at most " + MAX_MIRRORS);
        }
        return mirrors;
    }

    private static Action.Mirror mirror(MappingReader fields, Set<String> seen) {
        Action.Mirror mirror = new Action.Mirror(
                fields.required("to", ValueParsers::name, "an upstream's name", ""),
                fields.share("share", 1),
                (int) fields.size("body", 64 * 1024, 0, 16 * 1024 * 1024),
                fields.integer("in-flight", 256, 1, 100_000));
        fields.end();
        if (!mirror.upstream().isEmpty()) {
            fields.reading().names().use(NameRegistry.Kind.UPSTREAM, mirror.upstream(), fields.place("to"));
            if (!seen.add(mirror.upstream())) {
                fields.mistake("to", "upstream \"" + mirror.upstream() + "\" appears twice", "each upstream once");
            }
        }
        return mirror;
    }
}
