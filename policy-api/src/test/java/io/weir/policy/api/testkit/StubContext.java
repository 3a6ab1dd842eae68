package io.weir.policy.api.testkit;

import io.weir.policy.api.ClientResponse;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.PeerDirectory;
import io.weir.policy.api.PeerDirectory.PeerReplyListener;
import io.weir.policy.api.RequestBody;
import io.weir.policy.api.RequestIdHeader;
import io.weir.policy.api.RequestTranslation;
import io.weir.policy.api.ResponseObserver;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StreamingResponse;
import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.grpc.GrpcWebForm;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A context and its parts in one object, for tests of filters. A test overrides the methods that its filter may call. */
public interface StubContext
        extends FilterContext,
                UpstreamRequest,
                RequestBody,
                ClientResponse,
                FilterContext.Log,
                FilterContext.Background {
    @Override
    default RouteMatch match() {
        return new RouteMatch();
    }

    @Override
    default String requestId() {
        throw new UnsupportedOperationException();
    }

    @Override
    default @Nullable ClientTls tls() {
        return null;
    }

    @Override
    default boolean isSecure() {
        return tls() != null;
    }

    @Override
    default boolean isWebSocket() {
        return false;
    }

    @Override
    default @Nullable Identity identity() {
        return null;
    }

    @Override
    default void identify(Identity identity) {
        throw new UnsupportedOperationException();
    }

    @Override
    default UpstreamRequest request() {
        return this;
    }

    @Override
    default RequestBody body() {
        return this;
    }

    @Override
    default ClientResponse response() {
        return this;
    }

    @Override
    default Log log() {
        return this;
    }

    @Override
    default Background background() {
        return this;
    }

    @Override
    default void denialReason(DenialReason reason) {}

    @Override
    default void cache(String outcome) {}

    @Override
    default void operation(String operation) {}

    @Override
    default void compression(String coding, long plainBytes, long codedBytes) {}

    @Override
    default void repeat(Function<FilterContext, Filter.Outcome> instead) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void askPeer(PeerDirectory.CachePeer peer, byte[] request, Duration timeout, PeerReplyListener callback) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void schedule(Duration delay, Runnable task) {
        throw new UnsupportedOperationException();
    }

    @Override
    default String method() {
        throw new UnsupportedOperationException();
    }

    @Override
    default String path() {
        throw new UnsupportedOperationException();
    }

    @Override
    default String query() {
        throw new UnsupportedOperationException();
    }

    @Override
    default void setTarget(String method, String path, String query) {
        throw new UnsupportedOperationException();
    }

    @Override
    default @Nullable String header(HeaderName name) {
        return head().header(name);
    }

    @Override
    default void setHeader(HeaderName name, String value) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void addLines(byte[] lines) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void removeHeader(HeaderName name) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void removeClientHeader(HeaderName name) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void removeQueryParameter(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void removeCookie(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void setRequestIdHeader(RequestIdHeader header, boolean trust) {
        throw new UnsupportedOperationException();
    }

    @Override
    default @Nullable Problem callGrpc(String target) {
        throw new UnsupportedOperationException();
    }

    @Override
    default @Nullable Problem beginGrpcWeb(GrpcWebForm form) {
        throw new UnsupportedOperationException();
    }

    @Override
    default long length() {
        throw new UnsupportedOperationException();
    }

    @Override
    default void limit(long maxBytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    default Filter.Outcome collect(int maxBytes, Runnable then) {
        throw new UnsupportedOperationException();
    }

    @Override
    default byte @Nullable [] bytes() {
        return null;
    }

    @Override
    default void replace(byte[] body) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void translate(int maxBytes, Supplier<RequestTranslation> translation) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void addHeader(String name, String value) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void addLine(byte[] buffer, int start, int end) {
        String[] line = new String(buffer, start, end - start, StandardCharsets.ISO_8859_1).split(": ", 2);
        addHeader(line[0], line[1]);
    }

    @Override
    default void send(int status, String contentType, byte[] body) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void serve(ServedResponse response) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void serve(StreamingResponse response) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void addCacheOutcome(String header) {}

    @Override
    default void sendProcessing() {
        throw new UnsupportedOperationException();
    }

    @Override
    default void translate(Supplier<ResponseTranslation> translation) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void decode(long maxBytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    default boolean watch(ResponseObserver watch) {
        throw new UnsupportedOperationException();
    }
}
