package io.weir.node.portal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The files of the page and its libraries. Each is read and compressed when it is first requested, once in a process. Thread-safe. */
final class PageFiles {
    private static final String COMMON_POLICY =
            "default-src 'none'; script-src 'self'; base-uri 'none'; form-action 'none'; require-trusted-types-for 'script';";
    private static final String PAGE_POLICY = COMMON_POLICY
            + " style-src 'self'; img-src 'self'; connect-src 'self'; frame-src 'self'; frame-ancestors 'none'";

    /** Scalar writes its styles into the document, and its sanitized Markdown through Vue. */
    private static final String REFERENCE_POLICY = COMMON_POLICY
            + " trusted-types vue; style-src 'self' 'unsafe-inline'; img-src data: blob:; media-src blob:;"
            + " frame-ancestors 'self'; connect-src ";

    private static final String VENDOR = "/io/weir/node/admin/ui/vendor/";
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css");
    private static final Set<String> OWN = Set.of(
            "/portal.css",
            "/portal.js",
            "/ui.js",
            "/keys.js",
            "/plans.js",
            "/usage.js",
            "/team.js",
            "/bills.js",
            "/reference.js",
            "/frame.js",
            "/frame.css");
    private static final Map<String, String> OTHERS = Map.of(
            "/", "index.html",
            "/vendor/scalar.js", VENDOR + "scalar.js",
            "/vendor/uplot.js", VENDOR + "uplot.js",
            "/vendor/uplot.css", VENDOR + "uplot.css");
    private static final Map<String, Reply> LOADED = new ConcurrentHashMap<>();

    private PageFiles() {}

    static boolean has(String path) {
        return OWN.contains(path) || OTHERS.containsKey(path);
    }

    /** Never blocks. */
    static Optional<Reply> loaded(String path) {
        return Optional.ofNullable(LOADED.get(path));
    }

    /** Blocks. */
    static Reply load(String path) {
        return LOADED.computeIfAbsent(
                path,
                _ -> read(OTHERS.getOrDefault(path, path.substring(1)), PAGE_POLICY)
                        .compressed()
                        .cacheable());
    }

    /** The frame of the API reference, which can send requests to these origins only. Blocks. */
    static Reply frame(List<String> origins) {
        return read("frame.html", REFERENCE_POLICY + (origins.isEmpty() ? "'none'" : String.join(" ", origins)));
    }

    private static Reply read(String name, String policy) {
        try (InputStream file = PageFiles.class.getResourceAsStream(name)) {
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1)) + "; charset=utf-8";
            return Reply.of(
                    200, type, policy, Objects.requireNonNull(file, name).readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
