package io.weir.config.parse;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.Upstream.Health;
import java.time.Duration;
import java.util.Optional;

/** Reads {@code health} of an upstream. */
final class HealthReader {
    static final int PANIC_PERCENT = 50;
    static final int PROBERS = 3;
    static final int RISE = 2;
    static final int FALL = 2;
    static final int STATUS_FROM = 200;
    static final int STATUS_TO = 399;
    static final Duration INTERVAL = Duration.ofSeconds(1);
    static final Duration TIMEOUT = Duration.ofMillis(300);

    private static final String STATUS = "a status or a range of them, e.g. 200-399";
    private static final String SERVICE = "the full name of a service, e.g. demo.Greeter";
    private static final int MAX_SERVICE_LENGTH = 200;
    private static final int MAX_BODY_LENGTH = 1000;
    private static final String METHOD = "a method in capitals other than CONNECT, e.g. HEAD";
    private static final String BODY = "text that the response must contain, 1 to " + MAX_BODY_LENGTH + " characters";
    private static final String TLS = "true, false or a mapping such as { trust: \"file:ca.pem\" }";

    private record Range(int from, int to) {}

    private HealthReader() {}

    static Health read(MappingReader upstream) {
        return upstream.child("health", "a mapping with active, passive and outliers")
                .map(HealthReader::health)
                .orElse(new Health(Optional.empty(), Health.Passive.DEFAULT, PANIC_PERCENT));
    }

    private static Health health(MappingReader fields) {
        Health health = new Health(
                fields.child("active", "a mapping such as { path: /healthz }").map(HealthReader::active),
                fields.child("passive", "a mapping such as { consecutive-failures: 5 }")
                        .map(HealthReader::passive)
                        .orElse(Health.Passive.DEFAULT),
                fields.renamed("panic", "panic-threshold").percent("panic-threshold", PANIC_PERCENT),
                fields.flag("close-connections", false),
                fields.child("outliers", "a mapping such as { ejection: 30s }, or {}")
                        .map(HealthReader::outliers));
        if (health.closesConnections() && !fields.has("active")) {
            fields.mistake("close-connections", "has no effect without probes", "active as well");
        }
        fields.end();
        return health;
    }

    private static Health.Active active(MappingReader fields) {
        boolean tcp = fields.flag("tcp", false);
        Optional<String> service = grpcProbe(fields);
        if ((tcp ? 1 : 0) + (fields.has("path") ? 1 : 0) + (service.isPresent() ? 1 : 0) != 1) {
            fields.mistakes().add(fields.place(), "needs one of path, grpc and tcp: true", "exactly one");
        }
        Optional<String> path = fields.value("path", HealthReader::probePath, "a path, e.g. /healthz");
        Optional<String> host = fields.value("host", ValueParsers::hostPattern, "a host, e.g. orders.example.com");
        Range range = fields.value("status", HealthReader::range, STATUS).orElse(new Range(STATUS_FROM, STATUS_TO));
        String method = fields.value("method", HealthReader::method, METHOD).orElse("GET");
        FieldEdits headers = HeaderEditsReader.ofProbe(fields);
        String body = fields.value("body", HealthReader::body, BODY).orElse("");
        if (method.equals("HEAD") && !body.isEmpty()) {
            fields.mistake("body", "cannot be found in the response to HEAD, which has none", "another method");
        }
        for (String field : new String[] {"host", "status", "method", "headers", "body"}) {
            if (tcp && fields.has(field)) {
                fields.mistake(field, "has no effect for a tcp probe", "");
            }
        }
        for (String field : new String[] {"status", "method", "body"}) {
            if (service.isPresent() && fields.has(field)) {
                fields.mistake(field, "has no effect for a gRPC probe", "");
            }
        }
        Duration interval = fields.duration("interval", INTERVAL, Duration.ofMillis(50));
        Duration normal = TIMEOUT.compareTo(interval) <= 0 ? TIMEOUT : interval;
        Duration timeout = fields.duration("timeout", normal, Duration.ofMillis(1));
        if (timeout.compareTo(interval) > 0) {
            fields.mistake("timeout", "is longer than the interval", "at most " + Units.duration(interval));
        }
        Health.Probe probe = tcp
                ? new Health.Probe.Tcp()
                : service.<Health.Probe>map(name -> new Health.Probe.Grpc(name, host, headers))
                        .orElseGet(() -> new Health.Probe.Http(
                                path.orElse("/"), host, range.from, range.to, method, headers, body));
        Health.Active active = new Health.Active(
                probe,
                interval,
                timeout,
                fields.integer("rise", RISE, 1, 100),
                fields.integer("fall", FALL, 1, 100),
                fields.integer("probers", PROBERS, 1, 100),
                target(fields));
        fields.reserved("type").end();
        return active;
    }

    static Optional<Integer> port(MappingReader fields, String name) {
        return fields.value(name, text -> ValueParsers.integer(text, 1, 65_535), "a port from 1 to 65535");
    }

    private static Health.Target target(MappingReader fields) {
        Optional<Integer> port = port(fields, "port");
        return fields.json("tls") instanceof SyntaxNode.Mapping
                ? new Health.Target(port, Optional.of(true), UpstreamReader.UpstreamTlsReader.read(fields))
                : new Health.Target(port, fields.value("tls", ValueParsers::bool, TLS), Optional.empty());
    }

    private static Optional<String> method(String text) {
        return Optional.of(text).filter(name -> name.matches("[A-Z][A-Z-]{0,31}") && !name.equals("CONNECT"));
    }

    private static Optional<String> body(String text) {
        return Optional.of(text).filter(wanted -> !wanted.isEmpty() && wanted.length() <= MAX_BODY_LENGTH);
    }

    /** A literal path with an optional query. */
    private static Optional<String> probePath(String text) {
        int query = text.indexOf('?');
        boolean path =
                PathPattern.literal(query < 0 ? text : text.substring(0, query)).isPresent();
        boolean visible = text.chars().allMatch(c -> c > 0x20 && c < 0x7f && c != '#');
        return path && visible ? Optional.of(text) : Optional.empty();
    }

    private static Optional<Range> range(String text) {
        int dash = text.indexOf('-');
        Optional<Integer> from = ValueParsers.integer(dash < 0 ? text : text.substring(0, dash), 100, 599);
        Optional<Integer> to = ValueParsers.integer(text.substring(dash + 1), 100, 599);
        return from.isPresent() && to.isPresent() && from.get() <= to.get()
                ? Optional.of(new Range(from.get(), to.get()))
                : Optional.empty();
    }

    private static Health.Passive passive(MappingReader fields) {
        Health.Passive normal = Health.Passive.DEFAULT;
        Health.Passive passive = new Health.Passive(
                fields.integer("consecutive-failures", normal.consecutiveFailures(), 0, 10_000),
                fields.duration("ejection", normal.ejection(), Duration.ofMillis(100)));
        fields.elsewhere("success-rate", "health.outliers")
                .elsewhere("latency", "health.outliers")
                .elsewhere("most-ejected", "health.outliers.max-share")
                .end();
        return passive;
    }

    private static Health.Outliers outliers(MappingReader fields) {
        Health.Outliers normal = Health.Outliers.DEFAULT;
        Duration ejection = fields.duration("ejection", normal.ejection(), Duration.ofMillis(100));
        Health.Outliers outliers = new Health.Outliers(
                fields.percent("error-margin", normal.errorMarginPercent()),
                fields.integer("latency-factor", normal.latencyFactor(), 0, 1000),
                fields.integer("min-requests", normal.minRequests(), 1, 100_000),
                ejection,
                fields.duration(
                        "max-ejection",
                        ejection.compareTo(normal.maxEjection()) > 0 ? ejection : normal.maxEjection(),
                        Duration.ofMillis(100)),
                fields.percent("max-share", normal.maxPercent()));
        if (outliers.maxEjection().compareTo(ejection) < 0) {
            fields.mistake(
                    "max-ejection", "is shorter than the first ejection", "at least " + Units.duration(ejection));
        }
        if (outliers.latencyFactor() == 1) {
            fields.mistake("latency-factor", "would make half of the endpoints outliers", "at least 2, or 0 for none");
        }
        fields.end();
        return outliers;
    }

    /** Reads {@code health.active.grpc}. The service to check; empty if there is no gRPC probe. */
    private static Optional<String> grpcProbe(MappingReader active) {
        return active.child("grpc", "a mapping such as { service: demo.Greeter }, or {} for the whole server")
                .map(fields -> {
                    String service = fields.value("service", HealthReader::grpcService, SERVICE)
                            .orElse("");
                    fields.end();
                    return service;
                });
    }

    private static Optional<String> grpcService(String text) {
        boolean name = text.length() <= MAX_SERVICE_LENGTH
                && text.chars().allMatch(c -> c < 0x7f && Character.isLetterOrDigit(c) || ".-_/".indexOf(c) >= 0);
        return name ? Optional.of(text) : Optional.empty();
    }
}
