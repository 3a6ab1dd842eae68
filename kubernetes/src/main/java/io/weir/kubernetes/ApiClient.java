package io.weir.kubernetes;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.Utils;
import io.weir.config.parse.NamedFiles;
import io.weir.kubernetes.translate.Kind;
import io.weir.protocol.json.DataFormat;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * JSON over HTTP to the API server. The library reads the credentials, and reads tokens again after a minute or a 401.
 * Thread-safe; all calls block.
 */
final class ApiClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int RETRIES = 3;

    private static final String INCOMPLETE = "the response is not complete JSON";

    private final Map<Kind, String> versions = new ConcurrentHashMap<>();
    private final HttpClient http;
    private final String server;

    /** PEM, as it was when the client was made; empty if there is none. */
    final byte[] authorities;

    final byte[] clientCertificate;

    /** A response other than 2xx, or an error in a watch. */
    static final class StatusException extends IOException {
        private static final long serialVersionUID = 1L;

        final int code;

        /** How long the server asks the client to wait; zero if it does not. */
        final Duration retryAfter;

        /**
         * @param status the object of the kind Status
         * @param retryAfterHeader in seconds, as Kubernetes writes it; empty if there is none
         */
        StatusException(int code, JsonNode status, String retryAfterHeader) {
            super(code + " " + status.path("message").asString(""));
            this.code = code;
            retryAfter = Duration.ofSeconds(
                    retryAfterHeader.matches("[0-9]{1,9}")
                            ? Long.parseLong(retryAfterHeader)
                            : status.path("details").path("retryAfterSeconds").asLong(0));
        }
    }

    /** Receives the events of a watch. */
    interface Events {
        void accept(JsonNode event) throws IOException;
    }

    private ApiClient(Config config) throws IOException {
        authorities = Kubeconfig.pem(config.getCaCertData(), config.getCaCertFile());
        clientCertificate = Kubeconfig.pem(config.getClientCertData(), config.getClientCertFile());
        // Each watch has its own connection, so one that has died silently ends with that watch.
        config.setHttp2Disable(true);
        // The library would repeat a throttled request at once: it misses Retry-After, whose name the JDK has in lower
        // case.
        config.setRequestRetryBackoffLimit(0);
        config.setUserAgent("weir");
        http = new JdkHttpClientFactory().newBuilder(config).build();
        server = config.getMasterUrl().replaceFirst("/$", "");
    }

    /** @param kubeconfig empty for the pod's service account */
    static ApiClient connect(Optional<Path> kubeconfig) throws IOException {
        if (kubeconfig.isPresent()) {
            NamedFiles.text("weir.kubernetes.kubeconfig", kubeconfig.get());
        } else if (System.getenv("KUBERNETES_SERVICE_HOST") == null) {
            throw new IOException("weir.kubernetes.kubeconfig: is missing (expected outside of a pod)");
        } else {
            // A kubeconfig in the home directory would take precedence over the service account.
            System.setProperty(Config.KUBERNETES_AUTH_TRYKUBECONFIG_SYSTEM_PROPERTY, "false");
        }
        try {
            return new ApiClient(
                    kubeconfig.isPresent() ? Kubeconfig.read(kubeconfig.get()) : Config.autoConfigure(null));
        } catch (RuntimeException e) {
            // The message of a syntax error would quote the file, and with it a token.
            throw new IOException(
                    kubeconfig
                                    .map(file -> "weir.kubernetes.kubeconfig: " + file)
                                    .orElse("the service account")
                            + " cannot be used (expected a server, its certificate authority and credentials): "
                            + e.getClass().getSimpleName(),
                    e);
        }
    }

    /** In the version that the server is assumed to have. */
    String path(Kind kind, String namespace) {
        return (kind.group().isEmpty() ? "/api/" : "/apis/" + kind.group() + "/")
                + versions.getOrDefault(kind, kind.version()) + (namespace.isEmpty() ? "" : "/namespaces/" + namespace)
                + "/" + kind.plural();
    }

    /** Goes on to the next version of the kind. Returns false if all have been tried, and begins again. */
    boolean tryOlderVersion(Kind kind) {
        List<String> all = kind.versions();
        int next = (all.indexOf(versions.getOrDefault(kind, kind.version())) + 1) % all.size();
        versions.put(kind, all.get(next));
        return next > 0;
    }

    /**
     * Passes on the items of a list one at a time, since a page of 500 ConfigMaps may have 500 MiB.
     *
     * @return the list's {@code metadata}
     */
    JsonNode list(String target, String accept, Consumer<ObjectNode> items) throws IOException, InterruptedException {
        JsonNode metadata = MissingNode.getInstance();
        try (InputStream body = open(request(target, accept).forStreaming(), TIMEOUT.multipliedBy(2));
                JsonParser parser = DataFormat.JSON.mapper().createParser(body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException(INCOMPLETE);
            }
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String field = parser.currentName();
                if (parser.nextToken() == JsonToken.START_ARRAY && field.equals("items")) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        items.accept(parser.readValueAsTree());
                    }
                } else if (field.equals("metadata")) {
                    metadata = parser.readValueAsTree();
                } else {
                    parser.skipChildren();
                }
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException _) {
            throw new IOException(INCOMPLETE); // its message may quote a Secret
        }
        return metadata;
    }

    static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    JsonNode get(String target, String accept) throws IOException, InterruptedException {
        return read(request(target, accept));
    }

    void send(String method, String target, String type, JsonNode body) throws IOException, InterruptedException {
        read(request(target, "application/json").method(method, type, body.toString()));
    }

    /** Returns when the server ends the watch, or when {@code limit} is over. Runs {@code opened} once the server has accepted it. */
    void watch(String target, String accept, Duration limit, Runnable opened, Events events)
            throws IOException, InterruptedException {
        try (InputStream body = open(request(target, accept).forStreaming(), limit);
                BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            opened.run();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                events.accept(parse(line));
            }
        }
    }

    private HttpRequest.Builder request(String target, String accept) {
        return http.newHttpRequestBuilder()
                .uri(server + target)
                .header("Accept", accept)
                .timeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Repeats a request that was throttled or has failed. {@link Reflector} does that for lists and watches. */
    private JsonNode read(HttpRequest.Builder request) throws IOException, InterruptedException {
        Backoff backoff = new Backoff();
        for (int retries = 0; ; retries++) {
            try {
                return readOnce(request);
            } catch (IOException e) {
                if (retries == RETRIES
                        || e instanceof StatusException status && status.code != 429 && status.code < 500) {
                    throw e;
                }
                backoff.sleepAfter(e);
            }
        }
    }

    private JsonNode readOnce(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = await(http.sendAsync(request.build(), String.class));
        if (!response.isSuccessful()) {
            throw failure(response, response.body());
        }
        return parse(response.body());
    }

    private InputStream open(HttpRequest.Builder request, Duration limit) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = await(http.sendAsync(request.build(), InputStream.class));
        InputStream body = response.body();
        CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> Utils.closeQuietly(body));
        if (!response.isSuccessful()) {
            try (body) {
                throw failure(response, new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return body;
    }

    private static StatusException failure(HttpResponse<?> response, String body) {
        JsonNode status;
        try {
            status = DataFormat.JSON.readTree(body);
        } catch (IOException _) {
            status = MissingNode.getInstance();
        }
        String retryAfter = response.headers().entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Retry-After"))
                .flatMap(header -> header.getValue().stream())
                .findFirst()
                .orElse("");
        return new StatusException(response.code(), status, retryAfter);
    }

    private static JsonNode parse(String text) throws IOException {
        try {
            return DataFormat.JSON.readTree(text);
        } catch (IOException _) {
            // Its message may quote a Secret.
            throw new IOException(INCOMPLETE);
        }
    }

    private static <T> T await(CompletableFuture<T> response) throws IOException, InterruptedException {
        try {
            return response.get(TIMEOUT.toSeconds() * 2, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException("the response has not arrived in time", e);
        } finally {
            response.cancel(true);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
