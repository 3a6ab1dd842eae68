package io.weir.node.dataplane.upstream;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The upstream connections that belong to one client connection. NTLM and Negotiate authenticate a connection instead of a
 * request (RFC 4559 §6), so such a connection never returns to the pool. Confined to the client's loop.
 */
public final class BoundConnections {
    private static final AttributeKey<BoundConnections> KEY = AttributeKey.valueOf("weir-bound-connections");
    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final HeaderName CHALLENGE = HeaderName.of("www-authenticate");
    private static final byte[] NTLM = Octets.ascii("ntlm");
    private static final byte[] NEGOTIATE = Octets.ascii("negotiate");

    /** More than one only for the concurrent streams of an HTTP/2 client. */
    private final List<Http1UpstreamConnection> idle = new ArrayList<>(1);

    private BoundConnections() {}

    public static boolean hasCredentials(ParsedRequest request) {
        return hasScheme(request.buffer(), request.headers(), AUTHORIZATION);
    }

    static boolean isChallenge(ParsedResponse head) {
        return head.status() == 401 && hasScheme(head.buffer(), head.headers(), CHALLENGE);
    }

    private static boolean hasScheme(byte[] buffer, HeaderTable headers, HeaderName name) {
        for (int i = 0; i < headers.count(); i++) {
            if (name.matches(buffer, headers.nameStart(i), headers.nameEnd(i))
                    && (startsWith(buffer, headers, i, NTLM) || startsWith(buffer, headers, i, NEGOTIATE))) {
                return true;
            }
        }
        return false;
    }

    private static boolean startsWith(byte[] buffer, HeaderTable headers, int header, byte[] scheme) {
        int start = headers.valueStart(header);
        return Octets.equalsIgnoreCase(
                buffer, start, Math.min(headers.valueEnd(header), start + scheme.length), scheme);
    }

    static void add(Channel client, Http1UpstreamConnection connection) {
        if (!client.hasAttr(KEY)) {
            BoundConnections made = new BoundConnections();
            client.attr(KEY).set(made);
            client.closeFuture().addListener(_ -> made.idle.forEach(Http1UpstreamConnection::close));
        }
        client.attr(KEY).get().idle.add(connection);
    }

    /** Takes the client's connection to a healthy endpoint of the upstream; null if it has none. */
    public static @Nullable Http1UpstreamConnection take(@Nullable Channel client, UpstreamPlan upstream) {
        if (client == null || !client.hasAttr(KEY)) {
            return null;
        }
        List<Http1UpstreamConnection> idle = client.attr(KEY).get().idle;
        for (int i = idle.size() - 1; i >= 0; i--) {
            Http1UpstreamConnection connection = idle.get(i);
            EndpointPlan endpoint = connection.endpoint();
            if (endpoint.upstream().equals(upstream.name())) {
                idle.remove(i);
                if (upstream.bit(endpoint) != 0 && endpoint.status().usable() && connection.reclaim()) {
                    return connection;
                }
                connection.close();
            }
        }
        return null;
    }
}
