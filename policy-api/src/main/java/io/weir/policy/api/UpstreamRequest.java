package io.weir.policy.api;

import io.weir.protocol.grpc.GrpcWebForm;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The request that the backend will get: the client's, with the changes of the filters so far. The getters allocate. */
public interface UpstreamRequest {
    String method();

    /** Normalized, and after the route's path rewrite. */
    String path();

    /** Raw, without the question mark; empty if there is none. */
    String query();

    /**
     * Replaces method and target. Retries depend on the new method. The request is not routed again.
     *
     * @param method HEAD if and only if the client sent HEAD
     * @param path normalized (RFC 3986 §6.2.2), with a leading slash
     * @param query raw, without the question mark; may be empty
     */
    void setTarget(String method, String path, String query);

    /**
     * Chooses among the route's upstreams now, and returns the name. Empty if a sticky session may decide later, or the route has no
     * upstream.
     */
    default String chooseUpstream() {
        return "";
    }

    /** All values of a header, joined by commas; null if there is none. */
    @Nullable
    String header(HeaderName name);

    /** @param value ISO-8859-1, without line ends */
    void setHeader(HeaderName name, String value);

    /** Appends any number of lines {@code Name: value\r\n}. The array is shared and must not be modified. */
    void addLines(byte[] lines);

    /** Removes a header, whether the client, a filter or the gateway added it. */
    void removeHeader(HeaderName name);

    /** Removes a header of the client, such as a credential. Lines of {@link #addLines} and of the gateway stay. */
    void removeClientHeader(HeaderName name);

    /**
     * Declares that the calling filter is the only source of these headers. {@link FilterContext#current} then lacks the client's, even
     * if the filter has no value for this request. It removes nothing. The array is shared and must not be modified.
     */
    default void reserveHeaders(HeaderName[] names) {}

    /** As {@link #reserveHeaders}, for query parameters. */
    default void reserveParameters(Collection<String> names) {}

    /** Removes all parameters with that name, also after {@link #setTarget}. A second call for a name has no effect, so a filter protects a parameter of its own by removing the client's first. */
    void removeQueryParameter(String name);

    /** Removes all cookies with that name. */
    void removeCookie(String name);

    /**
     * Puts the request id into this header, in the response too.
     *
     * @param trust whether a valid id from the client is kept
     */
    void setRequestIdHeader(RequestIdHeader header, boolean trust);

    /**
     * Turns the request into the gRPC call {@code POST target}.
     *
     * @return the problem with the client's {@code grpc-timeout}, or null
     */
    @Nullable
    Problem callGrpc(String target);

    /**
     * Marks the request as a gRPC-Web call, so that the gateway's own errors have that format.
     *
     * @return the problem with the request, or null
     */
    @Nullable
    Problem beginGrpcWeb(GrpcWebForm form);
}
