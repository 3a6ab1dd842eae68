package io.weir.node.dataplane.exchange;

import io.weir.config.model.Upstream;
import io.weir.config.parse.ConfigText;
import io.weir.node.dataplane.exchange.RequestHeadWriter.CookieLines;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.KeyReader;
import io.weir.node.state.RequestTrace;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.RequestIdHeader;
import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.grpc.GrpcWebForm;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryParameter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes that filters make to a request head; {@link RequestHeadWriter} applies them. Reused; only on its event loop. */
final class RequestChanges implements UpstreamRequest {
    private static final byte[] TRACEPARENT = Octets.ascii("traceparent");

    /** A header that replaces all others of its name. */
    record Header(HeaderName name, String value) {}

    final List<HeaderName> droppedHeaders = new ArrayList<>(4);
    final List<byte[]> requestLines = new ArrayList<>(2);
    final List<String> droppedParameters = new ArrayList<>(0);
    final List<String> droppedCookies = new ArrayList<>(0);
    final List<Header> setHeaders = new ArrayList<>(0);
    /** Headers that were removed must not return as trailers. */
    final List<HeaderName> refusedTrailers = new ArrayList<>(4);
    /** What filters had set, and later ones have removed. It still serves as a key. */
    final List<Header> withdrawn = new ArrayList<>(0);

    final List<String> reservedParameters = new ArrayList<>(0);
    private final List<HeaderName[]> reservedHeaders = new ArrayList<>(0);

    /** Path and query in place of the client's, with {@link #ownMethod}. */
    @Nullable
    String ownTarget;

    String ownMethod = "";
    /** The headers of {@link ForwardingHeaders} that the gateway leaves out, as bits. */
    int withheld;

    /** The trace that the backend is to continue. */
    @Nullable
    RequestTrace propagated;

    private final Exchange exchange;
    private boolean withoutTrailers;

    /** The result of {@link #current} until the next change. */
    private @Nullable CurrentRequest current;

    /** Serves the first call of each request. A filter may keep the result, so later calls get their own. */
    private @Nullable CurrentRequest reused;

    private boolean reusedIsTaken;

    RequestChanges(Exchange exchange) {
        this.exchange = exchange;
    }

    void clear() {
        droppedHeaders.clear();
        requestLines.clear();
        droppedParameters.clear();
        droppedCookies.clear();
        setHeaders.clear();
        refusedTrailers.clear();
        ownTarget = null;
        ownMethod = "";
        withheld = 0;
        propagated = null;
        withoutTrailers = false;
        withdrawn.clear();
        reservedParameters.clear();
        reservedHeaders.clear();
        current = null;
        reusedIsTaken = false;
        if (reused != null && reused.isLarge()) {
            reused = null;
        }
    }

    /** The credentials that the first route has kept from its backend stay removed. */
    void clearForInternalRoute() {
        List<HeaderName> headers = Stream.concat(
                        droppedHeaders.stream(),
                        Stream.of(exchange.preparedRoute().requestRemoved()))
                .filter(name -> ConfigText.suggestsCredential(name.toString()))
                .toList();
        List<String> cookies = List.copyOf(droppedCookies);
        clear();
        droppedHeaders.addAll(headers);
        droppedCookies.addAll(cookies);
    }

    /** See {@code FilterContext.current}. */
    RequestHead current() {
        if (current == null) {
            CurrentRequest empty = reused == null || reusedIsTaken ? new CurrentRequest(exchange.request) : reused;
            reused = reused == null ? empty : reused;
            reusedIsTaken = true;
            current = empty.fill(this, exchange.client().peer());
        }
        return current;
    }

    @Override
    public void reserveHeaders(HeaderName[] names) {
        reservedHeaders.add(names);
        current = null;
    }

    @Override
    public void reserveParameters(Collection<String> names) {
        reservedParameters.addAll(names);
        current = null;
    }

    /** Whether the client's header with the name in this range is reserved. */
    boolean isReserved(int start, int end) {
        for (int i = 0; i < reservedHeaders.size(); i++) {
            for (HeaderName name : reservedHeaders.get(i)) {
                if (name.matches(exchange.request.buffer(), start, end)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Takes over the changes of a request that this one repeats as a GET. */
    void copy(RequestChanges first) {
        ownTarget = first.ownTarget;
        ownMethod = "GET";
        withheld = first.withheld;
        UpstreamPlan chosen = first.exchange.context.chosenUpstream();
        if (chosen != null) {
            exchange.context.sendTo(chosen);
        }
        droppedHeaders.addAll(first.droppedHeaders);
        requestLines.addAll(first.requestLines);
        setHeaders.addAll(first.setHeaders);
        droppedParameters.addAll(first.droppedParameters);
        droppedCookies.addAll(first.droppedCookies);
        withdrawn.addAll(first.withdrawn);
        reservedHeaders.addAll(first.reservedHeaders);
        reservedParameters.addAll(first.reservedParameters);
    }

    /** No trailers will be forwarded, so none has to be rejected. */
    void dropTrailers() {
        withoutTrailers = true;
        refusedTrailers.clear();
    }

    @Override
    public String path() {
        String own = ownTarget;
        if (own != null) {
            int question = own.indexOf('?');
            return question < 0 ? own : own.substring(0, question);
        }
        HeadBuffer scratch = exchange.loop.headBytes().clear();
        RequestHeadWriter.path(scratch, exchange, exchange.preparedRoute());
        return text(scratch, 0);
    }

    @Override
    public String query() {
        String own = ownTarget;
        if (own != null) {
            int question = own.indexOf('?');
            return question < 0 ? "" : own.substring(question + 1);
        }
        return clientQuery();
    }

    String clientQuery() {
        HeadBuffer scratch = exchange.loop.headBytes().clear();
        RequestHeadWriter.query(scratch, exchange.request, droppedParameters);
        return text(scratch, Math.min(1, scratch.length()));
    }

    private static String text(HeadBuffer from, int start) {
        return new String(from.bytes(), start, from.length() - start, StandardCharsets.ISO_8859_1);
    }

    /** The client's header value, if it is forwarded. Values are joined by commas, cookies by semicolons. */
    private @Nullable String clientHeader(HeaderName name) {
        ParsedRequest request = exchange.request;
        HeaderTable fields = request.headers();
        boolean cookies = CookieLines.COOKIE.equals(name);
        String found = null;
        for (int field = request.indexOf(name, 0); field >= 0; field = request.indexOf(name, field + 1)) {
            if (!fields.isNamedByConnection(field)
                    && !RequestHeadWriter.isUntrusted(
                            fields.known(field), exchange.client().peer().trusted())
                    && !RequestHeadWriter.isDropped(request.buffer(), fields, field, droppedHeaders)) {
                String value = cookies
                        ? CookieLines.kept(exchange, field)
                        : request.text(request.valueStart(field), request.valueEnd(field));
                if (!cookies || !value.isEmpty()) {
                    found = found == null ? value : found + (cookies ? "; " : ", ") + value;
                }
            }
        }
        return found;
    }

    @Override
    public String chooseUpstream() {
        UpstreamPlan[] upstreams = exchange.route().targets().upstreams();
        for (int i = 0; upstreams.length > 1 && i < upstreams.length; i++) {
            if (upstreams[i].model().sticky().orElse(null) instanceof Upstream.Sticky.Learned learned) {
                KeyReader key = KeyReader.of(learned.key(), new byte[0]);
                if (key.range(exchange.context, key.array(exchange.context)) != KeyReader.NONE) {
                    return "";
                }
            }
        }
        String name = upstreams.length == 0 ? "" : exchange.context.upstream().name();
        exchange.record.upstream = null; // the request may never get there
        return name;
    }

    @Override
    public String method() {
        return ownTarget == null ? exchange.request.methodText() : ownMethod;
    }

    @Override
    public void setTarget(String method, String path, String query) {
        ownMethod = method;
        ownTarget = query.isEmpty() && !exchange.request.hasEmptyQuery() ? path : path + '?' + query;
        current = null;
    }

    @Override
    public @Nullable String header(HeaderName name) {
        String own = ownHeader(name);
        return own == null ? clientHeader(name) : own;
    }

    private @Nullable String ownHeader(HeaderName name) {
        for (int i = 0; i < setHeaders.size(); i++) {
            if (setHeaders.get(i).name().equals(name)) {
                return setHeaders.get(i).value();
            }
        }
        return AddedHeaderLines.find(requestLines, name);
    }

    /** Removes what filters have set. */
    private void withdraw(HeaderName name) {
        String own = ownHeader(name);
        if (own != null) {
            withdrawn.add(new Header(name, own));
            AddedHeaderLines.drop(requestLines, name);
            setHeaders.removeIf(field -> field.name().equals(name));
        }
    }

    /** See {@code CoreContext.headers}. */
    Map<String, String> headers() {
        ParsedRequest request = exchange.request;
        List<String> names = AddedHeaderLines.names(requestLines);
        setHeaders.forEach(header -> names.add(header.name().toString()));
        for (int i = 0; i < request.headerCount(); i++) {
            names.add(request.text(request.nameStart(i), request.nameEnd(i)));
        }
        Map<String, String> headers = new HashMap<>();
        names.forEach(
                name -> headers.computeIfAbsent(name.toLowerCase(Locale.ROOT), lower -> header(HeaderName.of(lower))));
        headers.remove("host");
        return headers;
    }

    @Override
    public void setHeader(HeaderName name, String value) {
        removeHeader(name);
        setHeaders.add(new Header(name, value));
        current = null;
    }

    @Override
    public void addLines(byte[] lines) {
        requestLines.add(lines);
        current = null;
    }

    @Override
    public void removeHeader(HeaderName name) {
        withdraw(name);
        removeClientHeader(name);
        withheld |= ForwardingHeaders.bit(name);
    }

    @Override
    public void removeClientHeader(HeaderName name) {
        droppedHeaders.add(name);
        if (!withoutTrailers) {
            refusedTrailers.add(name);
        }
        if (!setHeaders.isEmpty()) {
            setHeaders.removeIf(field -> field.name().equals(name));
        }
    }

    @Override
    public void removeQueryParameter(String name) {
        // If the client's parameter is gone already, one of that name is a filter's, which the client must not be able
        // to remove.
        if (ownTarget != null && !RequestHeadWriter.isDropped(name, droppedParameters)) {
            StringJoiner kept = new StringJoiner("&");
            for (QueryParameter parameter : QueryParameter.in(query())) {
                if (!RequestHeadWriter.isDropped(parameter.name(), List.of(name))) {
                    kept.add(parameter.raw());
                }
            }
            setTarget(ownMethod, path(), kept.toString());
        }
        droppedParameters.add(name);
    }

    @Override
    public void removeCookie(String name) {
        droppedCookies.add(name);
    }

    @Override
    public @Nullable Problem callGrpc(String target) {
        ownMethod = "POST";
        ownTarget = target;
        return exchange.call.beginTranscoded(exchange.request, exchange.record.startNanos);
    }

    @Override
    public @Nullable Problem beginGrpcWeb(GrpcWebForm form) {
        return exchange.call.beginWeb(exchange.request, exchange.record.startNanos, form);
    }

    /** What the route's edits remove or replace, they do of what filters have said, too. */
    void applyRouteEdits() {
        for (HeaderName name : exchange.preparedRoute().requestRemoved()) {
            withdraw(name);
        }
    }

    /** Replaces the client's {@code traceparent}, unless the route or a policy sets or removes that header. */
    void propagate(RequestTrace trace) {
        for (HeaderName name : exchange.preparedRoute().requestRemoved()) {
            if (name.matches(TRACEPARENT, 0, TRACEPARENT.length)) {
                return;
            }
        }
        for (int i = 0; i < droppedHeaders.size(); i++) {
            if (droppedHeaders.get(i).matches(TRACEPARENT, 0, TRACEPARENT.length)) {
                return;
            }
        }
        propagated = trace;
        droppedHeaders.add(RequestTrace.TRACEPARENT);
        if (trace.parent.spanId == 0) {
            droppedHeaders.add(RequestTrace.TRACESTATE); // it belongs to another trace
        }
    }

    /** By which it is decided whether the endpoint may be asked once more: of a transcoded call the client's. */
    Method retriedMethod() {
        return ownTarget == null || exchange.call.needsTrailers() ? exchange.request.method() : Method.of(ownMethod);
    }

    @Override
    public void setRequestIdHeader(RequestIdHeader header, boolean trust) {
        exchange.requestId.take(exchange.request, exchange.loop, header, trust);
        removeClientHeader(header.name());
    }
}
