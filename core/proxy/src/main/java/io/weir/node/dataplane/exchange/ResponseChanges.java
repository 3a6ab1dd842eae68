package io.weir.node.dataplane.exchange;

import io.weir.node.coding.DecompressedResponse;
import io.weir.node.state.CoreContext;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.policy.api.ClientResponse;
import io.weir.policy.api.ResponseObserver;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StreamingResponse;
import io.weir.policy.api.support.Preconditions;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The changes that filters make to a response, or the response that they send. Reused; only on its event loop. */
final class ResponseChanges implements ClientResponse {
    private static final HeaderName ACCEPT_ENCODING = HeaderName.of("accept-encoding");

    /** A stream of events may have no end. */
    private static final long METERED_NANOS = 600_000_000_000L;

    record LocalResponse(int status, String contentType, byte[] body) {}

    /** The first one is nearest to the client. */
    final List<Supplier<ResponseTranslation>> translations = new ArrayList<>(0);

    /** Joins the {@link #translations} when it is needed. */
    CoreContext.@Nullable LateTranslation late;

    @Nullable
    LocalResponse local;

    @Nullable
    WatchedResponse watched;

    @Nullable
    ServedResponse served;

    /** Follow the body of {@link #served}. */
    byte @Nullable [] servedTrailers;

    @Nullable
    StreamingResponse live;

    @Nullable
    String sessionCookie;

    @Nullable
    String cacheOutcomeHeader;

    @Nullable
    UnaryOperator<String> linesByCacheOutcome;

    /** A filter's way to map URLs back, in place of the route's. */
    private @Nullable LocationRewriter ownRelocation;

    private boolean hasOwnRelocation;

    private final Exchange exchange;

    /** How many of the last {@link #translations} must stay next to the backend. */
    private int meters;

    /** Whether a meter reads the response, or may do so. */
    private boolean metered;

    private long meteredUntilNanos;

    private byte[] extra = new byte[256];
    private int extraLength;

    ResponseChanges(Exchange exchange) {
        this.exchange = exchange;
    }

    void clear() {
        translations.clear();
        late = null;
        meters = 0;
        metered = false;
        local = null;
        hasOwnRelocation = false;
        watched = null;
        dropServed();
        servedTrailers = null;
        live = null;
        sessionCookie = null;
        cacheOutcomeHeader = null;
        linesByCacheOutcome = null;
        extraLength = 0;
    }

    @Override
    public void addHeader(String name, String value) {
        byte[] line = (name + ": " + value).getBytes(StandardCharsets.ISO_8859_1);
        addLine(line, 0, line.length);
    }

    @Override
    public void addLine(byte[] buffer, int start, int end) {
        int length = end - start + 2;
        if (extra.length - extraLength < length) {
            extra = Arrays.copyOf(extra, Math.max(extra.length * 2, extraLength + length));
        }
        System.arraycopy(buffer, start, extra, extraLength, end - start);
        extraLength += length;
        extra[extraLength - 2] = '\r';
        extra[extraLength - 1] = '\n';
    }

    @Override
    public void addCacheOutcome(String header) {
        cacheOutcomeHeader = header;
    }

    /** Call when the exchange is recycled, because these may hold a whole body. */
    void release() {
        live = null;
        watched = null;
    }

    /** Hands the response that a filter has passed to {@code serve} over to the sender, which releases it. */
    void startServing(StoredResponseSender sender) {
        if (live != null) {
            sender.start(live);
        } else {
            ServedResponse stored = Objects.requireNonNull(served, "nothing is served");
            served = null;
            sender.start(stored);
        }
    }

    void endMetering() {
        metered = false;
    }

    /** @param rewriter null keeps the URLs */
    void relocateWith(@Nullable LocationRewriter rewriter) {
        ownRelocation = rewriter;
        hasOwnRelocation = true;
    }

    /** Null if the URLs in response headers stay as they are. */
    @Nullable
    LocationRewriter relocation() {
        return hasOwnRelocation ? ownRelocation : exchange.preparedRoute().relocation;
    }

    void takeLate() {
        if (late != null) {
            translations.add(translations.size() - meters, late);
            late = null;
        }
    }

    /** For a failover: forgets the added headers from that length on, and meters again. */
    void startOver(int length) {
        extraLength = length;
        sessionCookie = null;
        metered = meters > 0;
    }

    byte[] extraLines() {
        return extra;
    }

    int extraLength() {
        return extraLength;
    }

    @Override
    public void send(int newStatus, String contentType, byte[] body) {
        local = new LocalResponse(newStatus, contentType, body);
    }

    @Override
    public void serve(ServedResponse response) {
        dropServed();
        served = response;
    }

    @Override
    public void serve(StreamingResponse response) {
        live = response;
    }

    private void dropServed() {
        ServedResponse known = served;
        served = null;
        if (known != null) {
            known.body().release();
        }
    }

    @Override
    public void translate(Supplier<ResponseTranslation> translation) {
        translations.add(translations.size() - meters, translation);
    }

    /** See {@code CoreContext.meterResponse}. */
    void meter(Supplier<ResponseTranslation> meter) {
        int first = translations.size() - meters;
        translate(meter);
        if (meters == 0) {
            decode(Long.MAX_VALUE);
        }
        meters = translations.size() - first;
        metered = true;
        meteredUntilNanos = 0;
    }

    /** See {@code CoreContext.recordResponse}. */
    void record(Supplier<ResponseTranslation> recorder) {
        translate(recorder);
        decode(Long.MAX_VALUE);
        metered = true;
        meteredUntilNanos = 0;
    }

    List<Supplier<ResponseTranslation>> withoutMeters() {
        return translations.subList(0, translations.size() - meters);
    }

    /** Whether to go on reading for a meter. The first call says that the client has left. */
    boolean isMeteredWithoutClient() {
        if (!metered) {
            return false;
        }
        if (meteredUntilNanos == 0) {
            meteredUntilNanos = System.nanoTime() + METERED_NANOS;
        }
        return System.nanoTime() - meteredUntilNanos < 0;
    }

    @Override
    public boolean watch(ResponseObserver watch) {
        if (exchange.phase() == Phase.DONE) {
            return false;
        }
        watched = new WatchedResponse(watch);
        return true;
    }

    @Override
    public void sendProcessing() {
        if (exchange.phase().isUndecided() && !exchange.request.http10()) {
            exchange.client().sendInterim(ResponseHeadWriter.PROCESSING);
        }
    }

    /** Ends the watch, if there is one. */
    void endWatch() {
        if (watched != null) {
            watched.over();
        }
    }

    @Override
    public void decode(long maxBytes) {
        decode(maxBytes, _ -> true);
    }

    @Override
    public void decode(long maxBytes, Predicate<ParsedResponse> isRead) {
        boolean isHead = exchange.request.method() == Method.HEAD;
        exchange.changes.setHeader(ACCEPT_ENCODING, "identity");
        String held = Preconditions.restoreWeakened(exchange.changes);
        translate(() -> new DecompressedResponse(maxBytes, isHead, isRead, held));
    }
}
