package io.weir.node.routing;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.UpstreamRequest;
import io.weir.policy.api.support.Preconditions;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.HttpDate;
import io.weir.protocol.http.value.MarkedTags;
import java.time.InstantSource;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Adds a digest of the response transformations to entity tags ({@link MarkedTags}), so that a client's copy made under
 * other rules does not validate. Backends see their original tags, and no precondition of a write is ever removed.
 */
public final class EntityTagFilter implements Filter {
    private static final HeaderName IF_MODIFIED_SINCE = HeaderName.of("if-modified-since");
    private static final HeaderName IF_RANGE = HeaderName.of("if-range");
    private static final HeaderName RANGE = HeaderName.of("range");
    private static final HeaderName IF_UNMODIFIED_SINCE = HeaderName.of("if-unmodified-since");

    private final String digest;
    private final boolean marks;
    private final InstantSource clock;

    /**
     * @param digest of the rules, {@link MarkedTags#DIGEST_LENGTH} characters
     * @param marks false if the rules change only requests. The filter then only reads the tags that such routes have had up to 0.6.0
     */
    public EntityTagFilter(String digest, boolean marks, InstantSource clock) {
        this.digest = digest;
        this.marks = marks;
        this.clock = clock;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.isWebSocket()) {
            return Outcome.CONTINUE;
        }
        UpstreamRequest request = exchange.request();
        Method method = exchange.head().method();
        String held = request.header(Preconditions.IF_NONE_MATCH);
        if (marks && (method == Method.GET || method == Method.HEAD)) {
            rewriteValidators(request, held);
            rewriteIfRange(request);
        } else if (held != null) {
            Preconditions.map(request, Preconditions.IF_NONE_MATCH, this::ofState);
        }
        rewriteIfMatch(request);
        if (marks) {
            exchange.response().translate(() -> new Marking(held));
        }
        return Outcome.CONTINUE;
    }

    /** Keeps cache validators only for copies made under these rules. A date alone does not identify the rules. */
    private void rewriteValidators(UpstreamRequest request, @Nullable String held) {
        if (held == null) {
            request.removeHeader(IF_MODIFIED_SINCE);
            return;
        }
        if (held.strip().equals("*")) {
            return;
        }
        StringJoiner known = new StringJoiner(", ");
        long date = HttpDate.NONE;
        for (String tag : EntityTags.split(held)) {
            String own = MarkedTags.unmark(tag, digest);
            if (own != null) {
                known.add(own);
            } else if (date == HttpDate.NONE) {
                date = MarkedTags.date(tag, digest);
            }
        }
        if (known.length() > 0) {
            request.setHeader(Preconditions.IF_NONE_MATCH, known.toString());
            return;
        }
        request.removeHeader(Preconditions.IF_NONE_MATCH);
        request.removeHeader(IF_MODIFIED_SINCE);
        if (date != HttpDate.NONE) {
            request.setHeader(IF_MODIFIED_SINCE, HttpDate.format(date));
        }
    }

    /** A range cannot extend a copy that was made under other rules, or whose tag is weak (RFC 9110 §13.1.5). */
    private void rewriteIfRange(UpstreamRequest request) {
        String tag = request.header(IF_RANGE);
        if (tag == null) {
            return;
        }
        String own = EntityTags.isWeak(tag) ? null : MarkedTags.unmark(tag, digest);
        if (own == null) {
            request.removeHeader(IF_RANGE);
            request.removeHeader(RANGE);
        } else {
            request.setHeader(IF_RANGE, own);
        }
    }

    private void rewriteIfMatch(UpstreamRequest request) {
        String tags = request.header(Preconditions.IF_MATCH);
        if (tags == null) {
            return;
        }
        long date = EntityTags.split(tags).size() == 1 ? MarkedTags.date(tags, marks ? null : digest) : HttpDate.NONE;
        if (date == HttpDate.NONE) {
            Preconditions.map(request, Preconditions.IF_MATCH, this::ofState);
        } else {
            request.removeHeader(Preconditions.IF_MATCH);
            request.setHeader(IF_UNMODIFIED_SINCE, HttpDate.format(date));
        }
    }

    /** The state of a resource does not depend on the rules, so any digest is removed. An unknown tag is the backend's to judge. */
    private String ofState(String tag) {
        String own = MarkedTags.unmark(tag, marks ? null : digest);
        return own == null ? EntityTags.restore(tag) : own;
    }

    private final class Marking implements ResponseTranslation {
        private final @Nullable String held;

        Marking(@Nullable String held) {
            this.held = held;
        }

        @Override
        public void onHead(ParsedResponse head, Response to) {
            int status = head.status();
            if (status >= 300 && status != 304) { // no request validates these
                to.passThrough(head);
                return;
            }
            ResponseHeaderLines lines = ResponseHeaderLines.of(head);
            String tag = lines.value("etag");
            String marked = status == 304 && tag != null
                    ? EntityTags.held(held, tag, own -> MarkedTags.unmark(own, digest))
                    : null;
            if (marked == null) {
                String changed = lines.value("last-modified");
                long date = changed == null ? HttpDate.NONE : HttpDate.parse(changed, clock.millis() / 1000);
                marked = MarkedTags.mark(tag, date, digest);
            }
            to.passThrough(status, (marked == null ? lines : lines.set("ETag", marked)).bytes());
        }

        @Override
        public void onData(byte[] data, Response to) {}

        @Override
        public void onEnd(byte[] trailers, Response to) {}
    }
}
