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
                UpstreamReader.upstreamKey(
                        fields.about("Requests with the same value of this"
                                + " [key](reference/configuration.md#keys) go to [the same"
                                + " upstream](reference/routes.md#splits-that-stick) of `to`. Without it,"
                                + " each request is drawn by weight."),
                        "split-by"),
                mirrors(fields),
                fields.about("Sends a slow request to a second endpoint, and"
                                + " uses the first response. It may be `{}`.")
                        .child("hedge", "a mapping such as { after: p95, budget: 5% }")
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
        return fields.about(
                        "The `Host` that backends and mirrors get. It has no effect on TLS.", "that of the upstream")
                .value("host", ValueTypes.AUTHORITY);
    }

    private static Action.Hedge hedge(MappingReader fields) {
        String after = fields.about("How long after the end of the request the second one is sent. A percentile"
                        + " is that of the route's recent times until the response head, and at least"
                        + " 1 ms. Each event loop learns it on its own, and does not hedge before it"
                        + " has seen 20 responses for `p95`, or 100 for `p99`.")
                .valueOr(
                        "after",
                        ValueType.of(
                                ForwardingReader::after,
                                "a percentile from p50 to p99.9, or a duration from 1ms",
                                new Syntax.Text("`p50` to `p99.9`", PERCENTILE.pattern()),
                                new Syntax.DurationRange(Duration.ofMillis(1), Units.MAX_DURATION)),
                        "p95");
        Action.Hedge hedge = new Action.Hedge(
                Units.duration(after).orElse(Duration.ZERO),
                after.startsWith("p") ? Double.parseDouble(after.substring(1)) : 0,
                fields.about("The share of the eligible requests that may be hedged. Each event loop starts with"
                                + " one hedge and saves up to ten. A node that is low on memory sends none.")
                        .share("budget", 0.05),
                fields.about("Declares that requests of every method may be processed"
                                + " twice. gRPC calls need this, because they use `POST`.")
                        .flag("idempotent", false));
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
        List<Action.Mirror> mirrors = fields.about("Up to eight upstreams that get copies of the requests.")
                .items("mirror", MIRROR, (item, path) -> mirror(fields.item(item, path, MIRROR), seen));
        if (mirrors.size() > MAX_MIRRORS) {
            fields.mistake("mirror", "has " + mirrors.size() + " items", "at most " + MAX_MIRRORS);
        }
        return mirrors;
    }

    private static Action.Mirror mirror(MappingReader fields, Set<String> seen) {
        Action.Mirror mirror = new Action.Mirror(
                fields.about("The upstream that gets the copies.").required("to", ValueTypes.UPSTREAM, ""),
                fields.about("The share of the forwarded requests that is copied, drawn at"
                                + " random. Rejected requests and cache hits are not copied.")
                        .share("share", 1),
                (int) fields.about("Requests with a larger body are not copied.")
                        .size("body", 64 * 1024, 0, 16 * 1024 * 1024),
                fields.about("The most copies that a node has in flight to"
                                + " this upstream, from all routes together.")
                        .integer("in-flight", 256, 1, 100_000));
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
