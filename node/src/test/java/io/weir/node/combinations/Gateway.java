package io.weir.node.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.WireClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A node, with the servers behind it. {@code -Dweir.release=V0_5_0} runs that release in place of the code under test. */
final class Gateway implements AutoCloseable {
    static final String ROUTE_SECRET = "secret-of-the-route-0123456789-0123456789";

    /** The credential that each of these upstreams has. */
    static final Map<String, String> SECRETS = Map.of("keyed", "secret-of-keyed", "failing", "secret-of-failing");

    static final String CUSTOMER = "portal-0123456789abcdef01234567";

    final Backends backends = new Backends();
    final NodeCluster node;
    private final Path folder;
    private final AtomicLong marks = new AtomicLong();

    /** @param headers lines without their ends */
    record Request(String host, String method, String target, List<String> headers, String body) {
        Request with(List<String> more) {
            return new Request(
                    host,
                    method,
                    target,
                    Stream.concat(headers.stream(), more.stream()).toList(),
                    body);
        }
    }

    record Sent(Request request, String mark) {}

    Gateway(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        Files.writeString(folder.resolve("route-secret"), ROUTE_SECRET);
        Files.createDirectories(folder.resolve("site"));
        for (Map.Entry<String, String> secret : SECRETS.entrySet()) {
            Files.writeString(folder.resolve(secret.getKey()), secret.getValue());
        }
        node = start(folder, document(""));
    }

    /** One node of the code under test, or of the release in {@code weir.release}. */
    static NodeCluster start(Path folder, String document) throws IOException, InterruptedException {
        String release = System.getProperty("weir.release", "");
        String setting = "weir.cluster.secret-file=" + folder.resolve("secret");
        return release.isEmpty()
                ? EmbeddedCluster.start(folder, 1, document, setting)
                : ProcessCluster.startRelease(
                        folder, 1, document, PreviousRelease.valueOf(release).classPath(), setting);
    }

    /** Puts listeners and upstreams before the rest, and fills in the names of files. */
    String document(String rest) {
        StringBuilder text = new StringBuilder("""
                weir: 1
                listeners:
                  - { name: public, address: "127.0.0.1:@PORT@" }
                  - { name: relay, address: "127.0.0.1:@TLS@", protocols: [h2c] }
                upstreams:
                  - { name: grpc, protocol: h2, endpoints: ["127.0.0.1:@TLS@"] }
                """);
        for (String name : List.of("app", "keyed", "failing", "spare", "mirror", "authz")) {
            text.append("  - { name: %s, endpoints: [\"%s\"]%s%s }\n"
                    .formatted(
                            name,
                            backends.address(name),
                            name.equals("authz") ? ", protocol: h2" : "",
                            SECRETS.containsKey(name)
                                    ? ", credentials: { bearer: \"file:" + folder.resolve(name) + "\" }"
                                    : ""));
        }
        return text
                + rest.replace("ROUTE_SECRET", folder.resolve("route-secret").toString())
                        .replace("FOLDER", folder.resolve("site").toString())
                        .replace(
                                "DESCRIPTORS",
                                Repository.path("features/grpc/src/test/resources/grpc/library.pb")
                                        .toAbsolutePath()
                                        .normalize()
                                        .toString());
    }

    HttpResponse<String> tryConfigure(String rest) {
        return node.tryReplace(0, document(rest));
    }

    JsonNode admin(String method, String path, Object body) {
        HttpResponse<String> response = node.send(
                0,
                method,
                path,
                "application/json",
                Example.JSON.valueToTree(body).toString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return json(response.body());
    }

    /** Releases before 0.5.0 do not. */
    boolean listsAccess() {
        return System.getProperty("weir.release", "").isEmpty();
    }

    JsonNode get(String path) {
        return json(node.get(0, path));
    }

    static JsonNode json(String text) {
        return Example.JSON.readTree(text);
    }

    static String keyOf(String person) {
        return "key-of-" + person + "-0123456789";
    }

    /** Stores a consumer for a person of {@link Backends#TEAMS}. */
    void store(String name, String person, Map<String, Object> more) {
        Map<String, Object> consumer = new HashMap<>(more);
        consumer.put("api-keys", List.of(Map.of("sha256", Hashes.sha256(keyOf(person)))));
        consumer.put("metadata", Map.of("team", Objects.requireNonNull(Backends.TEAMS.get(person))));
        admin("PUT", "/v1/consumers/" + name, consumer);
    }

    void delete(String path) {
        assertThat(node.delete(0, path).statusCode()).as(path).isBetween(200, 299);
    }

    /** @param person empty for an anonymous client */
    static Request request(String host, String person, String method, String target, String body) {
        List<String> headers = new ArrayList<>();
        if (!person.isEmpty()) {
            headers.addAll(List.of("X-Key: " + keyOf(person), Backends.LOGIN + ": " + person));
        }
        if (!body.isEmpty()) {
            headers.add("Content-Type: application/" + (body.startsWith("<") ? "xml" : "json"));
        }
        return new Request(host, method, target, headers, body);
    }

    WireClient client() {
        return new WireClient(new InetSocketAddress("127.0.0.1", node.dataPort(0)));
    }

    /** Does not wait for the response. */
    Sent send(WireClient client, Request request) {
        String mark = "m" + marks.incrementAndGet();
        client.send(request.method + " " + request.target + " HTTP/1.1\r\nHost: " + request.host + "\r\n"
                + Backends.MARK + ": " + mark + "\r\n"
                + request.headers.stream().map(line -> line + "\r\n").collect(Collectors.joining())
                + (request.body.isEmpty() ? "" : "Content-Length: " + request.body.length() + "\r\n") + "\r\n"
                + request.body);
        return new Sent(request, mark);
    }

    JsonNode explain(Request request) {
        Map<String, String> headers = new HashMap<>();
        request.headers.forEach(line -> headers.put(line.split(": ", 2)[0], line.split(": ", 2)[1]));
        Map<String, Object> question = new HashMap<>(Map.of(
                "listener",
                "public",
                "method",
                request.method,
                "url",
                "http://" + request.host + request.target,
                "headers",
                headers));
        if (!request.body.isEmpty()) {
            question.put("body", request.body);
        }
        return admin("POST", "/v1/explain", question);
    }

    /** How many requests wait in holds. */
    int held() {
        int held = 0;
        for (JsonNode limit : get("/v1/concurrency").path("limits")) {
            held += limit.path("held").asInt();
        }
        return held;
    }

    @Override
    public void close() {
        node.close();
        backends.close();
    }
}
