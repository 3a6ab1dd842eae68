package io.weir.node.routing;

import io.weir.config.model.BodyFormat;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.UpstreamRequest;
import io.weir.policy.api.support.Preconditions;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.HttpDate;
import io.weir.protocol.http.value.MarkedTags;
import io.weir.protocol.http.value.MediaType;
import java.time.InstantSource;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Adds a digest of the response transformations to entity tags ({@link MarkedTags}), so that a client's copy made under other rules or
 * in another format does not validate. Backends see their original tags, and no precondition of a write is ever removed. The dates and
 * ranges that the backend cannot be given are evaluated here, for bodies that pass unchanged.
 */
public final class EntityTagFilter implements Filter {
    private static final HeaderName IF_MODIFIED_SINCE = HeaderName.of("if-modified-since");
    private static final HeaderName IF_RANGE = HeaderName.of("if-range");
    private static final HeaderName RANGE = HeaderName.of("range");
    private static final HeaderName IF_UNMODIFIED_SINCE = HeaderName.of("if-unmodified-since");

    private final RepresentationDigests digests;
    private final InstantSource clock;

    EntityTagFilter(RouteRules rules, InstantSource clock) {
        this.digests = new RepresentationDigests(rules);
        this.clock = clock;
    }

    /**
     * For the routes that change no bodies. A resource may be read through one route and written through another.
     *
     * @param digests false if tags are only weakened, so that nothing else in them is the gateway's
     */
    record UnmarkingFilter(boolean digests) implements Filter {
        @Override
        public Outcome onRequest(FilterContext exchange) {
            Method method = exchange.head().method();
            if (method == Method.GET || method == Method.HEAD) {
                return Outcome.CONTINUE;
            }
            if (digests) {
                unmark(exchange.request());
            } else {
                Preconditions.restoreWeakened(exchange.request());
            }
            return Outcome.CONTINUE;
        }
    }

    private static void unmark(UpstreamRequest request) {
        Preconditions.map(request, Preconditions.IF_NONE_MATCH, EntityTagFilter::withoutAnyMark);
        rewriteIfMatch(request, null);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.isWebSocket()) {
            return Outcome.CONTINUE;
        }
        UpstreamRequest request = exchange.request();
        Method method = exchange.head().method();
        boolean reads = method == Method.GET || method == Method.HEAD;
        String held = request.header(Preconditions.IF_NONE_MATCH);
        String digest = digests.of(exchange);
        String since = reads && held == null ? request.header(IF_MODIFIED_SINCE) : null;
        if (reads) {
            rewriteValidators(request, held, digest);
            rewriteIfMatch(request, digest); // a read asks for the same body, not only for the same state
        } else {
            unmark(request);
        }
        String ifRange = reads ? rewriteIfRange(request, digest) : null;
        String range = method == Method.GET ? request.header(RANGE) : null;
        exchange.response().translate(() -> new Marking(digest, held, since, range, ifRange));
        return Outcome.CONTINUE;
    }

    /** Keeps cache validators only for copies made under these rules. A date alone does not identify the rules. */
    private static void rewriteValidators(UpstreamRequest request, @Nullable String held, String digest) {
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

    /**
     * A range cannot extend a copy that was made under other rules, or whose tag is weak (RFC 9110 §13.1.5).
     *
     * @return the client's header
     */
    private static @Nullable String rewriteIfRange(UpstreamRequest request, String digest) {
        String tag = request.header(IF_RANGE);
        if (tag == null) {
            return null;
        }
        String own = EntityTags.isWeak(tag) ? null : MarkedTags.unmark(tag, digest);
        if (own == null) {
            request.removeHeader(IF_RANGE);
            request.removeHeader(RANGE);
        } else {
            request.setHeader(IF_RANGE, own);
        }
        return tag;
    }

    private static void rewriteIfMatch(UpstreamRequest request, @Nullable String digest) {
        String tags = request.header(Preconditions.IF_MATCH);
        if (tags == null) {
            return;
        }
        long date = EntityTags.split(tags).size() == 1 ? MarkedTags.date(tags, digest) : HttpDate.NONE;
        if (date == HttpDate.NONE) {
            Preconditions.map(request, Preconditions.IF_MATCH, tag -> toBackend(tag, digest));
        } else {
            request.removeHeader(Preconditions.IF_MATCH);
            request.setHeader(IF_UNMODIFIED_SINCE, HttpDate.format(date));
        }
    }

    /** An unknown tag is the backend's to judge. */
    private static String toBackend(String tag, @Nullable String digest) {
        String own = MarkedTags.unmark(tag, digest);
        return own == null ? EntityTags.restore(tag) : own;
    }

    private static String withoutAnyMark(String tag) {
        return toBackend(tag, null);
    }

    private final class Marking implements ResponseTranslation {
        private final String digest;
        private final @Nullable String held;
        private final @Nullable String since;
        private final @Nullable String range;
        private final @Nullable String ifRange;
        private @Nullable RangeCut cut;

        /** The other parameters are the client's {@code If-None-Match}, {@code If-Modified-Since}, {@code Range} and {@code If-Range}. */
        Marking(
                String digest,
                @Nullable String held,
                @Nullable String since,
                @Nullable String range,
                @Nullable String ifRange) {
            this.digest = digest;
            this.held = held;
            this.since = since;
            this.range = range;
            this.ifRange = ifRange;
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
                boolean needsDate = (tag == null || tag.isEmpty()) && !isNegotiated(lines);
                marked = MarkedTags.mark(tag, needsDate ? date(lines.value("last-modified")) : HttpDate.NONE, digest);
            }
            if (marked != null) {
                lines.set("ETag", marked);
            }
            for (int i = 0; i < digests.headers().size(); i++) {
                lines.vary(digests.headers().get(i));
            }
            long length = head.headers().contentLength();
            if (status == 200 && isUnmodifiedFile(lines)) {
                to.head(
                        304,
                        lines.drop("content-length", "content-type", "content-encoding")
                                .bytes());
                to.end();
            } else if (status == 200
                    && range != null
                    && length > 0
                    && "bytes".equalsIgnoreCase(lines.value("accept-ranges")) // a changed body has lost it
                    && (ifRange == null || ifRange.equals(marked))) {
                cut = RangeCut.begin(range, length, lines, to);
            } else {
                to.passThrough(status, lines.bytes());
            }
        }

        /** The backend's representations of a resource share their date, so a tag made of it would validate the wrong one. */
        private boolean isNegotiated(ResponseHeaderLines lines) {
            String vary = lines.joined("vary");
            if (vary == null) {
                return false;
            }
            for (String name : vary.toLowerCase(Locale.ROOT).split(",", -1)) {
                boolean keepsContent = switch (name.strip()) {
                    case "", "accept-encoding", "origin" -> true;
                    case "accept" -> digests.choosesFormat();
                    default -> false;
                };
                if (!keepsContent) {
                    return true;
                }
            }
            return false;
        }

        /** No rules read a body without a known format, so its date is enough. */
        private boolean isUnmodifiedFile(ResponseHeaderLines lines) {
            String type = since == null ? null : lines.value("content-type");
            if (type == null || BodyFormat.of(MediaType.essence(type)).isPresent()) {
                return false;
            }
            long copied = date(since);
            long modified = date(lines.value("last-modified"));
            return copied != HttpDate.NONE && modified != HttpDate.NONE && modified <= copied;
        }

        private long date(@Nullable String text) {
            return text == null ? HttpDate.NONE : HttpDate.parse(text, clock.millis() / 1000);
        }

        @Override
        public void onData(byte[] data, Response to) {
            if (cut != null) {
                cut.onData(data, to);
            }
        }

        @Override
        public void onEnd(byte[] trailers, Response to) {}
    }
}
