package io.weir.node.dataplane.exchange;

import io.weir.config.model.Route.Action;
import io.weir.node.dataplane.decide.SiteTable;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.state.RoutePlan;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.WebSocketHandshake;
import org.jspecify.annotations.Nullable;

/** Identifies the client and checks that a request is acceptable, before any filter runs. */
final class RequestChecks {
    private static final byte[] EXPECTED = Octets.ascii("100-continue");

    private RequestChecks() {}

    /** Also removes the headers that the listener does not accept from this peer, before anything else reads them. */
    static void identifyClient(ParsedRequest request, ClientPeer peer, ListenerState.Settings terms) {
        request.from(peer.address(), terms.name());
        request.over(peer.secure(), peer.trusted());
        if (terms.sites() != null) {
            request.setSite(terms.sites().find(request.buffer(), request.hostStart(), request.hostEnd()));
        }
        if (peer.trusted()) {
            byte[] forwarded = ForwardedChain.client(request, terms.trust(), terms.addressHeader());
            if (forwarded != null) {
                request.forwardedFor(forwarded);
            }
        }
        ParsedRequest.NameTest dropped = peer.trusted() ? terms.droppedFromProxies() : terms.droppedFromClients();
        if (dropped != null) {
            request.removeHeaders(dropped);
        }
    }

    /** Null if the request is acceptable. */
    static @Nullable Problem problem(
            ParsedRequest request, ListenerState.Settings terms, @Nullable TlsConnection tls, Via via) {
        HeaderTable fields = request.headers();
        int expectation = fields.expectation();
        if (expectation >= 0 && !request.http10() && !fields.valueIs(expectation, EXPECTED)) {
            return DataPlaneProblems.BAD_EXPECTATION;
        }
        if (tls != null && isMisdirected(request, terms.sites(), tls)) {
            return DataPlaneProblems.MISDIRECTED;
        }
        if (via.passes(request.buffer(), fields) >= Via.MAX_PASSES) {
            return DataPlaneProblems.LOOP;
        }
        boolean tooLarge = terms.bodyBytes() > 0 && fields.contentLength() > terms.bodyBytes();
        return tooLarge ? DataPlaneProblems.BODY_TOO_LARGE : null;
    }

    /** RFC 9110 §7.4: the requested host belongs to another site than the connection, or without sites, its certificate does not cover the host. */
    private static boolean isMisdirected(ParsedRequest request, @Nullable SiteTable sites, TlsConnection tls) {
        if (sites != null && (sites.hasSites() || !request.site().equals(SiteTable.NONE))) {
            return !request.site().equals(SiteTable.NONE) && !request.site().equals(tls.site(sites));
        }
        return request.hostEnd() > request.hostStart()
                && !tls.covers(request.buffer(), request.hostStart(), request.hostEnd());
    }

    /** The problem for an unmatched request. The response lists the allowed methods, if any. */
    static Problem noRoute(RouteMatch match, Exchange exchange) {
        exchange.record.formerRoute =
                exchange.loop.snapshots().formerRoutes.match(exchange.request, exchange.loop.clock());
        int allowed = match.allowedMethods();
        if (allowed == 0) {
            return DataPlaneProblems.NO_ROUTE;
        }
        exchange.response.addHeader("Allow", Method.names(allowed));
        return Problem.METHOD_NOT_ALLOWED;
    }

    /** Checks an upgrade request and records whether it is a WebSocket. Returns the problem, or null. */
    static @Nullable Problem checkUpgrade(Exchange exchange, RoutePlan plan) {
        ParsedRequest request = exchange.request;
        if (!(plan.action() instanceof Action.Forward) || !WebSocketHandshake.isRequested(request)) {
            return null;
        }
        WebSocketHandshake.Fault fault = WebSocketHandshake.fault(request);
        if (fault == null) {
            exchange.upgrade.onWebSocket();
            return null;
        }
        if (fault == WebSocketHandshake.Fault.VERSION) {
            exchange.response.addHeader("Sec-WebSocket-Version", "13");
            exchange.response.addHeader("Upgrade", "websocket");
            return DataPlaneProblems.WEBSOCKET_VERSION;
        }
        return DataPlaneProblems.BAD_HANDSHAKE.withDetail(fault.text());
    }
}
