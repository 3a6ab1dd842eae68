package io.weir.node.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Serves the dashboard from the class path. Its files hold no data and need no token. Thread-safe. */
final class DashboardFiles {
    private static final Pattern FILE = Pattern.compile("/ui/((?:[a-z]+/)?[a-z0-9-]+\\.(html|js|css|svg))");
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=UTF-8",
            "js",
            "text/javascript; charset=UTF-8",
            "css",
            "text/css; charset=UTF-8",
            "svg",
            "image/svg+xml");
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    /** Only files that exist, so clients cannot fill it. */
    private final Map<String, HttpResponse> loaded = new ConcurrentHashMap<>();

    /** Empty if the request is not for the dashboard. */
    Optional<HttpResponse> find(HttpRequest request) {
        if (!Set.of("GET", "HEAD").contains(request.method().value())) {
            return Optional.empty();
        }
        String path = request.getUri().path();
        if (path.equals("/") || path.equals("/ui")) {
            // Relative, so that a proxy may serve the admin API below a prefix.
            return Optional.of(
                    HttpResponse.create().withStatus(302).addHeader(AdminResponses.header("Location", "ui/")));
        }
        Matcher file = FILE.matcher(path.equals("/ui/") ? "/ui/index.html" : path);
        return file.matches()
                ? Optional.ofNullable(loaded.computeIfAbsent(file.group(1), name -> load(name, file.group(2))))
                : Optional.empty();
    }

    private static @Nullable HttpResponse load(String name, String extension) {
        try (InputStream file = DashboardFiles.class.getResourceAsStream("ui/" + name)) {
            if (file == null) {
                return null;
            }
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return AdminResponses.text(200, ContentTypes.parse(TYPES.get(extension)), text)
                    .addHeader(AdminResponses.header("Content-Security-Policy", POLICY))
                    .addHeader(AdminResponses.header("X-Content-Type-Options", "nosniff"))
                    .addHeader(AdminResponses.header("Referrer-Policy", "same-origin"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
