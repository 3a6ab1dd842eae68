package io.weir.node.waf;

import io.weir.config.model.Policy;
import io.weir.node.state.RuleMatches;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestKind;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A gateway with the real engine. Each policy has a route with its name as the path. */
final class WafGateway implements AutoCloseable {
    /** Echoes the header X-Say in the body. */
    final TestBackend backend = TestBackend.answering(request -> {
        String said = request.field("X-Say").orElse("ok");
        boolean coded = request.field("Accept-Encoding").isPresent();
        String body = coded ? Gzip.of(said) : said;
        return "HTTP/1.1 200 OK\r\nContent-Type: " + request.field("X-Type").orElse("text/plain")
                + (coded ? "\r\nContent-Encoding: gzip" : "") + "\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk(body)
                + chunk("");
    });

    final Firewall firewall;
    final TestGateway gateway;
    private final AtomicReference<List<Policy>> live = new AtomicReference<>(List.of());
    private volatile @Nullable RuleMatches last;
    private volatile String judged = "";

    /** @param policies a line for each, with its name and its fields */
    WafGateway(String policies) {
        TestKind.PROCESS.requireTag();
        firewall = new Firewall(EngineProcess.LIBRARY, live::get);
        gateway = TestGateway.start(ports -> ports.with(Firewall.class, firewall), document(policies));
        gateway.snapshots().onActivate(snapshot -> {
            live.set(snapshot.document().policies());
            firewall.revisionChanged();
        });
        gateway.observe(record -> {
            last = record.ruleMatches;
            judged = (record.isTurnedAway() ? "turned away, " : "passed on, ") + record.blame(false);
        });
    }

    String document(String lines) {
        StringBuilder policies = new StringBuilder("policies:\n  - { name: inflate, decompress: {} }\n");
        StringBuilder routes = new StringBuilder("routes:\n  - { name: open, match: { path: /open }, to: backend }\n");
        lines.lines().map(line -> line.split(" ", 2)).forEach(line -> {
            policies.append("  - { name: %s, waf: { %s } }\n"
                    .formatted(line[0], line[1] + (line[1].contains("timeout") ? "" : ", timeout: 1m")));
            routes.append("  - { name: %1$s, match: { path: \"/%1$s/**\" }, policies: [%1$s%2$s], to: backend }\n"
                    .formatted(line[0], line[0].equals("inflated") ? ", inflate" : ""));
        });
        return "weir: 1\nlisteners: [{ name: public, address: \"127.0.0.1:0\", protocols: [http/1.1, h2c] }]\nupstreams: [{ name: backend, endpoints: [\""
                + backend.address() + "\"] }]\n" + policies + routes;
    }

    static String chunk(String data) {
        return Integer.toHexString(data.length()) + "\r\n" + data + "\r\n";
    }

    static String head(String start, String... headers) {
        return start + " HTTP/1.1\r\nHost: example.com\r\nUser-Agent: test\r\nAccept: */*\r\n"
                + Stream.of(headers).map(line -> line + "\r\n").collect(Collectors.joining()) + "\r\n";
    }

    WireMessage send(String request) {
        try (WireClient client = gateway.client()) {
            return client.send(request).answer();
        }
    }

    WireMessage get(String target, String... headers) {
        return send(head("GET " + target, headers));
    }

    RuleMatches matches() {
        gateway.awaitLoops();
        return Objects.requireNonNull(last);
    }

    /** What bills and bans make of the last request. */
    String judged() {
        gateway.awaitLoops();
        return judged;
    }

    String forwardedBody() {
        List<WireMessage> requests = backend.requests();
        return requests.getLast().body();
    }

    @Override
    public void close() {
        gateway.close();
        firewall.close();
        backend.close();
    }
}
