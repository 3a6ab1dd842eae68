package io.weir.node.filter.auth;

import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;

/**
 * An HTML error page with an optional link.
 *
 * @param action the link text; empty for no link
 * @param target a URL on this host
 */
record LoginNotice(String title, String text, String action, String target) {
    private static final String PAGE =
            """
            <!DOCTYPE html>
            <html lang="en">
            <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>%1$s</title>
            <style>body { font: 1.1em/1.5 system-ui, sans-serif; max-width: 32em; margin: 15vh auto; padding: 0 1em }
            small { color: #666 }</style></head>
            <body><h1>%1$s</h1>
            <p>%2$s</p>
            <p><a href="%4$s">%3$s</a></p>
            <p><small>urn:weir:problem:%5$s, request %6$s</small></p></body>
            </html>
            """;

    static LoginNotice of(String title, String text) {
        return new LoginNotice(title, text, "", "/");
    }

    LoginNotice link(String newAction, String newTarget) {
        return new LoginNotice(title, text, newAction, newTarget);
    }

    /** Sends the page with the problem's status. */
    void answer(FilterContext exchange, Problem problem) {
        exchange.response().addHeader("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
        exchange.response().addHeader("X-Content-Type-Options", "nosniff");
        String page = PAGE.formatted(
                escaped(title),
                escaped(text),
                escaped(action),
                escaped(target),
                escaped(problem.type()),
                escaped(exchange.requestId()));
        exchange.response().send(problem.status(), "text/html; charset=utf-8", page.getBytes(StandardCharsets.UTF_8));
    }

    /** Escapes HTML text and quoted attribute values. */
    private static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }
}
