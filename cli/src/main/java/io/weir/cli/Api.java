package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Calls the admin API. Follows no redirect and repeats no change. Every failure is a {@link CliException}.
 *
 * @param files the names under which the mistakes of parts are reported
 */
record Api(Connection connection, Map<String, String> files) {
    static final String JSON = "application/json";
    private static final int CONNECT_MILLIS = 5_000;
    private static final int READ_MILLIS = 30_000;
    /** Longer than the admin API lets a change take. */
    private static final int CHANGE_MILLIS = 400_000;

    record Response(String body, Function<String, Optional<String>> headers) {
        Optional<String> header(String name) {
            return headers.apply(name);
        }

        JsonNode json() {
            return Json.parse(body);
        }
    }

    /** A path below {@code /v1}. */
    static String path(String... segments) {
        StringBuilder path = new StringBuilder("/v1");
        for (String segment : segments) {
            if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
                throw new CliException("'" + segment + "' is not a name");
            }
            path.append('/').append(encode(segment).replace("%3A", ":"));
        }
        return path.toString();
    }

    static String query(String target, String name, String value) {
        return target + (target.contains("?") ? "&" : "?") + name + "=" + encode(value);
    }

    static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    JsonNode get(String target) {
        return send("GET", target);
    }

    /** Empty for 404. */
    Optional<Response> find(String target, String accept) {
        try {
            return Optional.of(send("GET", target, Map.of("Accept", accept), ""));
        } catch (CliException e) {
            if (e.httpStatus() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    JsonNode post(String target, JsonNode body) {
        return send("POST", target, Map.of("Content-Type", JSON), Json.write(body))
                .json();
    }

    JsonNode put(String target, byte[] content) {
        try {
            return Json.parse(read(open("PUT", target, Map.of("Content-Type", "application/octet-stream"), content)
                    .getInputStream()));
        } catch (IOException e) {
            throw failed("PUT", e);
        }
    }

    byte[] bytes(String target) {
        try (InputStream body = open("GET", target, Map.of(), new byte[0]).getInputStream()) {
            return body.readAllBytes();
        } catch (IOException e) {
            throw failed("GET", e);
        }
    }

    JsonNode send(String method, String target) {
        return send(method, target, Map.of("Accept", JSON), "").json();
    }

    Response send(String method, String target, Map<String, String> headers, String body) {
        try {
            if (method.equals("PATCH")) {
                return patch(target, headers, body);
            }
            HttpURLConnection http = open(method, target, headers, body.getBytes(UTF_8));
            return new Response(read(http.getInputStream()), name -> Optional.ofNullable(http.getHeaderField(name)));
        } catch (IOException e) {
            throw failed(method, e);
        }
    }

    /**
     * Passes on the lines of a response as they arrive, until {@code reader} returns false.
     *
     * @param head gets the response without its body; false ends it
     */
    void lines(String method, String target, Predicate<Response> head, Predicate<String> reader) {
        lines(method, target, Map.of(), head, reader);
    }

    void lines(
            String method,
            String target,
            Map<String, String> headers,
            Predicate<Response> head,
            Predicate<String> reader) {
        try {
            HttpURLConnection http = open(method, target, headers, new byte[0]);
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8))) {
                boolean wanted = head.test(new Response("", name -> Optional.ofNullable(http.getHeaderField(name))));
                String line = wanted ? lines.readLine() : null;
                while (line != null && reader.test(line)) {
                    line = lines.readLine();
                }
            }
        } catch (IOException e) {
            throw failed(method, e);
        }
    }

    private HttpURLConnection open(String method, String target, Map<String, String> headers, byte[] bytes)
            throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create(connection.server() + target).toURL().openConnection(Proxy.NO_PROXY);
        if (connection.tls().isPresent()) {
            ((HttpsURLConnection) http)
                    .setSSLSocketFactory(connection.tls().get().getSocketFactory());
        }
        http.setRequestMethod(method);
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_MILLIS);
        http.setReadTimeout(method.equals("GET") ? READ_MILLIS : CHANGE_MILLIS);
        withDefaults(headers).forEach(http::setRequestProperty);
        if (!method.equals("GET")) {
            // Also stops the JDK from sending the request again after a broken connection.
            http.setFixedLengthStreamingMode(bytes.length);
            http.setDoOutput(true);
            try (OutputStream out = http.getOutputStream()) {
                out.write(bytes);
            }
        }
        int status = http.getResponseCode();
        if (status / 100 != 2) {
            throw rejected(status, Objects.toString(http.getContentType(), ""), read(http.getErrorStream()));
        }
        return http;
    }

    /** {@code HttpURLConnection} has no PATCH, and this client starts too slowly to use it for everything. */
    private Response patch(String target, Map<String, String> headers, String body) throws IOException {
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(Duration.ofMillis(CONNECT_MILLIS));
        connection.tls().ifPresent(client::sslContext);
        HttpRequest.Builder request = request(URI.create(connection.server() + target))
                .timeout(Duration.ofMillis(CHANGE_MILLIS))
                .method("PATCH", HttpRequest.BodyPublishers.ofString(body));
        withDefaults(headers).forEach(request::header);
        try {
            HttpResponse<String> response = client.build().send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() / 100 != 2) {
                throw rejected(
                        response.statusCode(),
                        response.headers().firstValue("Content-Type").orElse(""),
                        response.body());
            }
            return new Response(response.body(), response.headers()::firstValue);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** That client rejects a host with an underscore, so such a host is called by its address. */
    private static HttpRequest.Builder request(URI target) throws IOException {
        if (target.getHost() != null) {
            return HttpRequest.newBuilder(target);
        }
        System.setProperty("jdk.httpclient.allowRestrictedHeaders", "host");
        URL named = target.toURL();
        String address = InetAddress.getByName(named.getHost()).getHostAddress();
        return HttpRequest.newBuilder(URI.create(named.getProtocol() + "://"
                        + (address.contains(":") ? "[" + address + "]" : address)
                        + (named.getPort() < 0 ? "" : ":" + named.getPort())
                        + named.getFile()))
                .header("Host", target.getRawAuthority());
    }

    private Map<String, String> withDefaults(Map<String, String> headers) {
        Map<String, String> all = new HashMap<>(headers);
        all.putIfAbsent("Accept", "*/*");
        if (!connection.token().isEmpty()) {
            all.put("Authorization", "Bearer " + connection.token());
        }
        return all;
    }

    private static String read(@Nullable InputStream body) throws IOException {
        if (body == null) {
            return "";
        }
        try (body) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    private CliException failed(String method, IOException cause) {
        if (cause instanceof SSLHandshakeException) {
            return new CliException("TLS with " + connection + " failed (see --ca-file and --cert-file)", cause);
        }
        if (cause instanceof ConnectException || cause instanceof UnknownHostException) {
            return new CliException("cannot connect to " + connection, cause);
        }
        return new CliException(
                "no complete response from " + connection
                        + (method.equals("GET") ? "" : "; a change may have been made"),
                cause);
    }

    private CliException rejected(int status, String type, String body) {
        if (status == 401) {
            return new CliException(
                    status, connection + " rejects the credentials: they are wrong, expired or revoked", List.of());
        }
        if (!type.startsWith("application/problem+json")) {
            return new CliException(
                    status, connection + " returned " + status + "; is this the address of an admin API?", List.of());
        }
        JsonNode problem = Json.parse(body);
        List<String> details = new ArrayList<>();
        for (String field : List.of("node", "field", "expected")) {
            String text = Json.text(problem, field);
            if (!text.isEmpty() && !text.equals("Authorization")) {
                details.add(field + ": " + asCommands(text));
            }
        }
        for (JsonNode mistake : problem.path("errors")) {
            String part = mistake.path("part").asString("main");
            details.add(mistake.path("file").asString(files.getOrDefault(part, part)) + ":" + Json.text(mistake, "line")
                    + ":"
                    + Json.text(mistake, "column") + optional(": ", mistake, "path")
                    + optional(": ", mistake, "message") + optional("; expected ", mistake, "expected"));
        }
        return new CliException(
                status, Json.text(problem, "title") + asCommands(optional(": ", problem, "detail")), details);
    }

    /** The API's messages name its own lists. */
    private static String asCommands(String text) {
        return text.replace("GET /v1/config/revisions", "weir history")
                .replace("endpoint of GET /v1/upstreams", "endpoint of weir get endpoints")
                .replaceAll(
                        "GET /v1/(?:config/)?(upstreams|routes|consumers|policies|parts|errors|certificates|tokens|revocations|rollouts|caches|secrets)(?![\\w/?])",
                        "weir get $1");
    }

    private static String optional(String prefix, JsonNode object, String field) {
        String text = Json.text(object, field);
        return text.isEmpty() ? "" : prefix + text;
    }
}
