package io.weir.node.pages;

import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Errors.Page;
import io.weir.node.rewrite.ResponseHeaders;
import io.weir.node.state.Routing;
import io.weir.node.state.Routing.ErrorPage;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.MediaType;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * The error pages of a route, followed by those of the request's listener. The exchange asks it for the gateway's own errors;
 * as a filter it replaces the error bodies of backends where a page is set to. Immutable.
 */
public final class ErrorPagesFilter implements Routing.ErrorPages {
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final List<String> PROBLEM_TYPES = List.of("application/problem+json", "application/json");

    private static final List<String> OF_REPLACED_BODY = List.of(
            "Content-Encoding",
            "Content-Language",
            "Content-Disposition",
            "Content-Location",
            "ETag",
            "Last-Modified",
            "Expires",
            "CDN-Cache-Control",
            "Surrogate-Control",
            "Trailer");

    private final List<Page> own;
    private final Map<String, List<Page>> byListener = new HashMap<>();
    private final boolean replacesBodies;

    /** All pages must be {@link #loaded}. */
    ErrorPagesFilter(List<Page> own, Map<String, List<Page>> ofListeners) {
        this.own = own;
        ofListeners.forEach((listener, pages) -> byListener.put(
                listener, Stream.concat(own.stream(), pages.stream()).toList()));
        replacesBodies = Stream.concat(
                        own.stream(), ofListeners.values().stream().flatMap(List::stream))
                .anyMatch(Page::backend);
    }

    /** The pages with the text of their files. Blocks. */
    static List<Page> loaded(Policy.Errors policy, ConfigFiles files) {
        return policy.pages().stream()
                .map(page -> isFile(page)
                        ? new Page(
                                page.statuses(), page.problems(), page.type(), read(page.body(), files), page.backend())
                        : page)
                .toList();
    }

    static boolean isFile(Page page) {
        return page.body().startsWith("file:") || Bundle.isResolved(page.body());
    }

    private static String read(String file, ConfigFiles files) {
        return files.text(file, Page.MAX_BYTES);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (replacesBodies) {
            MediaType type = MediaType.of(exchange.head());
            if (type == null || !type.essence().startsWith("application/grpc")) {
                exchange.response().translate(() -> new ReplacedBody(exchange));
            }
        }
        return Outcome.CONTINUE;
    }

    @Override
    public @Nullable ErrorPage page(FilterContext exchange, boolean parsed, Problem problem) {
        List<Page> pages = pages(exchange, problem.status())
                .filter(page -> page.problems().isEmpty() || page.problems().contains(problem.type()))
                .toList();
        if (pages.isEmpty()) {
            return null;
        }
        exchange.response().addHeader("Vary", "Accept");
        Page page = choose(pages, parsed ? exchange.head().joined(ACCEPT, ",") : null);
        if (page == null) {
            return null;
        }
        exchange.response().addHeader("Cache-Control", "no-store");
        return new ErrorPage(page.type(), fill(page, exchange, parsed, problem));
    }

    private Stream<Page> pages(FilterContext exchange, int status) {
        return byListener.getOrDefault(exchange.head().listener(), own).stream()
                .filter(page ->
                        page.statuses().stream().anyMatch(range -> status >= range.from() && status <= range.to()));
    }

    /** Null if the client prefers JSON or accepts no page. Named types go first, as API clients often add a wildcard. */
    private static @Nullable Page choose(List<Page> pages, @Nullable String accept) {
        if (accept == null) {
            return pages.getFirst();
        }
        List<String> offers = Stream.concat(
                        pages.stream().map(page -> MediaType.essence(page.type())), PROBLEM_TYPES.stream())
                .toList();
        int chosen = AcceptHeader.chooseNamedFirst(accept, offers);
        return chosen >= 0 && chosen < pages.size() ? pages.get(chosen) : null;
    }

    private static byte[] fill(Page page, FilterContext exchange, boolean parsed, Problem problem) {
        RequestHead head = exchange.head();
        String type = MediaType.essence(page.type());
        return Page.VARIABLE
                .matcher(page.body())
                .replaceAll(variable -> {
                    String value = switch (variable.group(1)) {
                        case "status" -> String.valueOf(problem.status());
                        case "title" -> problem.title();
                        case "detail" -> problem.detail();
                        case "problem" -> problem.type();
                        case "request.id" -> exchange.requestId();
                        case "request.host" -> parsed ? head.text(head.hostStart(), head.hostEnd()) : "";
                        case "request.path" -> parsed ? head.forwardedPath() : "";
                        default -> throw new IllegalStateException("no value for " + variable.group());
                    };
                    return Matcher.quoteReplacement(escaped(value, type));
                })
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String escaped(String value, String type) {
        if (type.endsWith("json")) {
            StringBuilder escaped = new StringBuilder();
            JsonStringEncoder.getInstance().quoteAsString(value, escaped);
            return escaped.toString();
        }
        return type.equals("text/plain")
                ? value
                : value.replace("&", "&amp;")
                        .replace("<", "&lt;")
                        .replace(">", "&gt;")
                        .replace("\"", "&quot;")
                        .replace("'", "&#39;");
    }

    /** Keeps the status and headers such as {@code WWW-Authenticate}. Reads the old body, so that its connection can be reused. */
    private final class ReplacedBody implements ResponseTranslation {
        private final FilterContext exchange;
        private byte[] body = {};

        ReplacedBody(FilterContext exchange) {
            this.exchange = exchange;
        }

        @Override
        public void onHead(ParsedResponse head, Response to) {
            ResponseHeaders headers = ResponseHeaders.of(head);
            List<Page> pages = head.status() < 400
                    ? List.of()
                    : pages(exchange, head.status()).filter(Page::backend).toList();
            Page page = null;
            if (!pages.isEmpty()) {
                headers.add("Vary", "Accept");
                page = choose(pages, exchange.head().joined(ACCEPT, ","));
            }
            if (page == null) {
                to.passThrough(head.status(), headers.bytes());
                return;
            }
            body = fill(page, exchange, true, Problem.of(head.status(), "", "The request failed"));
            headers.onBodyReplaced();
            OF_REPLACED_BODY.forEach(headers::remove);
            headers.set("Content-Type", page.type());
            headers.set("Content-Length", String.valueOf(body.length));
            headers.set("Cache-Control", "no-store");
            to.head(head.status(), headers.bytes());
        }

        @Override
        public void onData(byte[] data, Response to) {}

        @Override
        public void onEnd(byte[] trailers, Response to) {
            to.body(body);
            to.end(new byte[0]);
        }
    }
}
