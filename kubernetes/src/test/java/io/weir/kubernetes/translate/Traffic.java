package io.weir.kubernetes.translate;

import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TicketKeys;
import io.weir.node.testkit.FrameBackend;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLSocket;

/** Runs a translated part on a gateway whose Services are test backends, and describes what requests get. */
final class Traffic implements AutoCloseable {
    private static final Pattern SERVICE = Pattern.compile("service:[^/]+/([^:]+):[^\"]*");

    private final Map<String, TestBackend> backends = new HashMap<>();
    private final Map<String, AtomicInteger> attempts = new ConcurrentHashMap<>();
    private final TestGateway gateway;
    private final String part;

    Traffic(Cluster cluster, Translation translation) {
        part = SERVICE.matcher(translation.part())
                .replaceAll(service -> backends.computeIfAbsent(service.group(1), this::backend)
                        .address())
                .replaceAll("\"address\":\"[^\"]+\"", "\"address\":\"127.0.0.1:0\"");
        Secrets secrets =
                reference -> Objects.requireNonNull(translation.secrets().get(reference.name()));
        gateway = TestGateway.start(
                new TlsResources(
                        TlsEngine::best, cluster.certificates, TicketKeys.NODE_LOCAL, secrets, InstantSource.system()),
                AuthFakes.asking(Traffic::authorize, secrets, Revocations.NONE, Runnable::run),
                part);
    }

    /** An external authentication server, which knows one cookie. */
    private static CompletionStage<HttpCalls.Reply> authorize(HttpCalls.Call call) {
        return CompletableFuture.completedFuture(
                call.fields().containsValue("user=ann")
                        ? new HttpCalls.Reply(
                                200,
                                Map.of(
                                        "set-cookie",
                                        List.of("renewed=1"),
                                        "x-user",
                                        List.of("ann"),
                                        "x-asked",
                                        List.of(call.uri().getHost())),
                                new byte[0])
                        : new HttpCalls.Reply(401, Map.of(), new byte[0]));
    }

    /** The name of a Service decides its protocol. */
    private TestBackend backend(String name) {
        if (name.equals("h2")) {
            return TestBackend.playing(FrameBackend.saying("h2")::play);
        } else if (name.equals("ws")) {
            return WebSocketBackend.echo();
        } else if (!name.contains("tls")) {
            return TestBackend.playing(connection -> echo(name, connection));
        }
        TestCertificate certificate = Cluster.CA
                .leaf(name)
                .hosts("backend.test")
                .uris("spiffe://test/backend")
                .issue();
        TestBackend backend =
                TestBackend.secure(Cluster.CA.trusting(certificate), connection -> echo(name, connection));
        return name.equals("mtls") ? backend.needingCertificates() : backend;
    }

    /** {@code ?fail=N&with=HOW} fails the first N requests for a URL: with a status, {@code reset} or {@code silence}. */
    private void echo(String name, TestBackend.Connection connection) throws IOException {
        WireMessage request = connection.request();
        Matcher fail = Pattern.compile("fail=(\\d+)&with=(\\w+)").matcher(request.target());
        String how = fail.find()
                        && attempts.computeIfAbsent(request.target(), _ -> new AtomicInteger())
                                        .incrementAndGet()
                                <= Integer.parseInt(fail.group(1))
                ? fail.group(2)
                : "200";
        if (how.equals("reset")) {
            connection.reset();
        } else if (how.equals("silence")) {
            connection.waitForTheEnd();
        } else {
            List<String> facts = new ArrayList<>(List.of(name, request.target()));
            facts.addAll(headers(">", request));
            if (connection.socket() instanceof SSLSocket tls) {
                ((ExtendedSSLSession) tls.getSession())
                        .getRequestedServerNames()
                        .forEach(sni -> facts.add("sni=" + ((SNIHostName) sni).getAsciiName()));
            }
            String body = String.join(" ", facts);
            connection.write("HTTP/1.1 " + how + " OK\r\n"
                    + (request.target().endsWith("cacheable") ? "Cache-Control: max-age=60\r\n" : "")
                    + "Connection: close\r\nX-One: backend\r\nX-Two: backend\r\nX-Three: backend\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + (request.method().equals("HEAD") ? "" : body));
        }
    }

    private static List<String> headers(String mark, WireMessage message) {
        return message.fields().stream()
                .map(line -> line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT))
                .distinct()
                .map(name -> mark + name + "="
                        + String.join(",", message.values(name)).replace(" ", ""))
                .toList();
    }

    int requestsAt(String service) {
        return Objects.requireNonNull(backends.get(service)).requests().size();
    }

    /**
     * @param words method and URL, then {@code NAME:VALUE} for headers, {@code via=GATEWAY}, {@code sni=HOST} and
     *     {@code client=trusted} or {@code client=foreign} for a certificate
     * @return the status, {@code <NAME=VALUE} for response headers and {@code cert=NAME}; from the backend its name,
     *     the target, {@code >NAME=VALUE} and {@code sni=HOST}. Or {@code closed}
     */
    List<String> send(List<String> words) {
        URI url = URI.create(words.get(1));
        boolean secure = url.getScheme().equals("https");
        Map<String, String> options = new HashMap<>();
        StringBuilder head = new StringBuilder(
                words.get(0) + " " + url.getRawPath() + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery())
                        + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n");
        for (String word : words.subList(2, words.size())) {
            if (word.matches("[a-z]+=.*")) {
                options.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
            } else {
                head.append(word.replaceFirst(":", ": ").replace('␣', ' ')).append("\r\n");
            }
        }
        int port = url.getPort() > 0 ? url.getPort() : secure ? 443 : 80;
        Optional<String> listener = Stream.of(
                        "gateway_app_" + options.getOrDefault("via", "gw") + "_" + port, "kubernetes_" + port)
                .filter(name -> part.contains("\"name\":\"" + name + "\""))
                .findFirst();
        if (listener.isEmpty()) {
            return List.of("closed");
        }
        InetSocketAddress address = gateway.address(listener.get());
        try (WireClient client = secure
                ? secure(address, options.getOrDefault("sni", url.getHost()), options.getOrDefault("client", ""))
                : new WireClient(address)) {
            client.send(head + "\r\n");
            WireMessage response = words.get(0).equals("HEAD") ? client.answerToHead() : client.answer();
            List<String> facts = new ArrayList<>(List.of(String.valueOf(response.status())));
            facts.addAll(headers("<", response));
            facts.addAll(List.of(response.body().split(" ")));
            if (client.socket() instanceof SSLSocket tls) {
                facts.add(tls.getSession().getPeerPrincipal().getName().replaceFirst(".*CN=([^,]+).*", "cert=$1"));
            }
            return facts;
        } catch (IOException | UncheckedIOException e) {
            return List.of("closed", e.toString());
        }
    }

    private static WireClient secure(InetSocketAddress address, String serverName, String client) {
        // With the same name, so that the client offers the certificate.
        TestCa issuer = client.equals("foreign") ? TestCa.root("kubernetes") : Cluster.CA;
        TestCertificate own = client.isEmpty()
                ? null
                : issuer.leaf("client").hosts("client.test").client().issue();
        return WireClient.secure(
                address, Cluster.CA.trusting(own), serverName, wishes -> wishes.setEndpointIdentificationAlgorithm(""));
    }

    @Override
    public void close() {
        gateway.close();
        backends.values().forEach(TestBackend::close);
    }
}
