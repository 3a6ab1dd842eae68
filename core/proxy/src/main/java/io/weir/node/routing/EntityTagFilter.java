package io.weir.node.routing;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.HttpDate;
import io.weir.protocol.http.value.MarkedTags;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Adds a digest of the response transformations to entity tags ({@link MarkedTags}), so that a client's copy made under
 * other rules does not validate. Backends see their original tags.
 */
public final class EntityTagFilter implements Filter {
    private static final HeaderName IF_MODIFIED_SINCE = HeaderName.of("if-modified-since");
    private static final HeaderName IF_NONE_MATCH = HeaderName.of("if-none-match");
    private static final HeaderName IF_RANGE = HeaderName.of("if-range");
    private static final HeaderName RANGE = HeaderName.of("range");
    private static final HeaderName IF_MATCH = HeaderName.of("if-match");
    private static final HeaderName IF_UNMODIFIED_SINCE = HeaderName.of("if-unmodified-since");

    private final String digest;
    private final InstantSource clock;

    /** @param digest of the rules, {@link MarkedTags#DIGEST_LENGTH} characters */
    public EntityTagFilter(String digest, InstantSource clock) {
        this.clock = clock;
        this.digest = digest;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.isWebSocket()) {
            return Outcome.CONTINUE;
        }
        Method method = exchange.head().method();
        if (method == Method.GET || method == Method.HEAD) {
            rewriteValidators(exchange);
            rewriteIfRange(exchange);
        } else {
            rewritePrecondition(exchange, IF_NONE_MATCH);
        }
        rewritePrecondition(exchange, IF_MATCH);
        exchange.response().translate(() -> new Marking(digest, clock));
        return Outcome.CONTINUE;
    }

    /** Keeps cache validators only for copies made under these rules. */
    private void rewriteValidators(FilterContext exchange) {
        String tags = exchange.request().header(IF_NONE_MATCH);
        if (tags == null) {
            exchange.request().removeHeader(IF_MODIFIED_SINCE); // a date does not identify the rules
        } else if (!tags.strip().equals("*")) {
            MarkedTags known = MarkedTags.read(tags, digest);
            set(exchange, IF_NONE_MATCH, known.list());
            boolean dated = known.tags().isEmpty() && known.date() != HttpDate.NONE;
            set(exchange, IF_MODIFIED_SINCE, dated ? HttpDate.format(known.date()) : "");
        }
    }

    /** A range cannot extend a copy made under other rules. */
    private void rewriteIfRange(FilterContext exchange) {
        String tag = exchange.request().header(IF_RANGE);
        if (tag == null) {
            return;
        }
        String known = MarkedTags.read(tag, digest).list();
        set(exchange, IF_RANGE, known);
        if (known.isEmpty()) {
            exchange.request().removeHeader(RANGE);
        }
    }

    /** Preconditions on resource state are independent of the rules. If-Match compares strongly (RFC 9110 §13.1.1). */
    private static void rewritePrecondition(FilterContext exchange, HeaderName name) {
        String tags = exchange.request().header(name);
        if (tags == null || tags.strip().equals("*")) {
            return;
        }
        MarkedTags known = MarkedTags.read(tags, null);
        set(exchange, name, name.equals(IF_MATCH) ? known.strongList() : known.list());
        if (name.equals(IF_MATCH) && known.tags().isEmpty() && known.date() != HttpDate.NONE) {
            exchange.request().setHeader(IF_UNMODIFIED_SINCE, HttpDate.format(known.date()));
        }
    }

    private static void set(FilterContext exchange, HeaderName name, String value) {
        if (value.isEmpty()) {
            exchange.request().removeHeader(name);
        } else {
            exchange.request().setHeader(name, value);
        }
    }

    private record Marking(String digest, InstantSource clock) implements ResponseTranslation {
        @Override
        public void onHead(ParsedResponse head, Response to) {
            ResponseHeaderLines lines = ResponseHeaderLines.of(head);
            @Nullable String changed = lines.value("last-modified");
            long date = changed == null ? HttpDate.NONE : HttpDate.parse(changed, clock.millis() / 1000);
            String marked = MarkedTags.mark(lines.value("etag"), date, digest);
            to.passThrough(head.status(), (marked == null ? lines : lines.set("ETag", marked)).bytes());
        }

        @Override
        public void onData(byte[] data, Response to) {}

        @Override
        public void onEnd(byte[] trailers, Response to) {}
    }
}
