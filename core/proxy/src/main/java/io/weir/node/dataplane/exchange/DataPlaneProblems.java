package io.weir.node.dataplane.exchange;

import io.weir.config.model.EnumNames;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.state.NodeResources;
import io.weir.node.state.StalenessGuard;
import io.weir.policy.api.RequestIds;
import io.weir.protocol.http.HeadFault;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The problems returned by the data plane; each has a row in {@code docs/reference/errors.md}. */
final class DataPlaneProblems {
    static final Problem NO_ROUTE = Problem.of(404, "no-route", "No route matches the request");

    static final Problem CLIENT_TIMEOUT = Problem.of(408, "request-timeout", "Request timeout");
    static final Problem BAD_GRPC_TIMEOUT = Problem.of(400, "bad-request", "The request is malformed")
            .withDetail("grpc-timeout is invalid: expected up to eight digits and a unit");
    static final Problem BODY_TOO_LARGE = Problem.of(413, "body-too-large", "The request body is too large");
    static final Problem TOO_MANY_BODIES = Problem.of(503, "overloaded", "Too many request bodies in transit");
    static final Problem LOW_MEMORY = NodeResources.LOW_MEMORY;
    private static final Problem NO_SOCKET = NodeResources.LOW_SOCKETS;
    static final Problem BAD_BODY = Problem.of(400, "bad-request", "The request is malformed")
            .withDetail("The chunks of the body are malformed");
    static final Problem BAD_HANDSHAKE = Problem.of(400, "bad-request", "The request is malformed");
    static final Problem NO_WEBSOCKET =
            Problem.of(502, "websocket-unsupported", "The upstream does not support WebSockets over HTTP/2");
    static final Problem NO_UPGRADE =
            Problem.of(502, "upgrade-unsupported", "The upstream uses HTTP/2, which has no such upgrades");
    static final Problem WEBSOCKET_VERSION = Problem.of(426, "websocket-version", "Unsupported WebSocket version");
    static final Problem UNAUTHENTICATED = Problem.of(401, "unauthenticated", "Authentication required");
    static final Problem CLIENT_CERTIFICATE =
            UNAUTHENTICATED.withDetail("The client certificate of this connection is missing or no longer valid");
    static final Problem NO_REVOCATION_LIST = Problem.of(
            503, "no-revocation-list", "The issuer of the client certificate has no current revocation list");
    static final Problem MISDIRECTED =
            Problem.of(421, "misdirected-request", "The connection's certificate does not cover the requested host");
    static final Problem LISTENER_REMOVED =
            Problem.of(421, "misdirected-request", "The connection's listener has been removed");
    static final Problem BAD_EXPECTATION = Problem.of(417, "expectation-failed", "Unsupported expectation");
    static final Problem HTTP2_ONLY = Problem.of(505, "unsupported-version", "HTTP version not supported")
            .withDetail("This listener supports only HTTP/2");
    static final Problem LOOP = Problem.of(508, "loop-detected", "The request is forwarded in a loop")
            .withDetail("It has already passed this gateway " + Via.MAX_PASSES + " times");
    static final Problem BAD_REDIRECT = Problem.of(502, "bad-redirect", "The upstream's internal redirect has failed")
            .withDetail("Its target is not one path, or has the segment ..");
    static final Problem NO_INTERNAL_ROUTE = BAD_REDIRECT.withDetail("No internal route matches its target");
    static final Problem TOO_MANY_REDIRECTS = BAD_REDIRECT.withDetail(
            "The request has already been redirected " + InternalRedirect.MAX_REDIRECTS + " times");
    static final Problem INTERNAL = Problem.of(500, "internal-error", "Internal error");
    static final Problem TOO_MANY_CONNECTIONS = Problem.of(503, "too-many-connections", "Too many connections");
    static final Problem NO_ENDPOINT = Problem.of(503, "no-endpoint", "No healthy upstream endpoint");
    static final Problem UNDECIDED = Problem.of(503, "undecided", "A policy did not finish in time");
    static final Problem OUT_OF_DATE = StalenessGuard.OUT_OF_DATE;
    static final Problem TOTAL_TIMEOUT = Problem.of(504, "timeout", "Request timeout");

    private static final Problem CONNECT_FAILED =
            Problem.of(502, "connect-failed", "Connection to the upstream failed");
    private static final Problem CONNECT_TIMEOUT = Problem.of(504, "connect-timeout", "Upstream connect timeout");
    private static final Problem BACKEND_TLS_FAILED =
            Problem.of(502, "backend-tls-failed", "TLS handshake with the upstream failed");
    static final Problem OVERLOADED = Problem.of(503, "overloaded", "Too many requests are waiting for the upstream");
    private static final Problem NO_CREDENTIALS =
            Problem.of(503, "no-backend-credentials", "The gateway has no valid credentials for the upstream");
    private static final Problem REFUSED = Problem.of(503, "backend-refused", "The upstream refused the request");
    private static final Problem TOO_LARGE =
            HeadFault.TOO_LARGE.problem().withDetail("The request headers exceed the upstream's limit");
    private static final Problem CONNECTION_LOST =
            Problem.of(502, "connection-lost", "The upstream closed the connection before its response");
    private static final Problem BAD_RESPONSE = Problem.of(502, "bad-answer", "Invalid upstream response");
    private static final Problem RESPONSE_TIMEOUT = Problem.of(504, "answer-timeout", "Upstream response timeout");

    private DataPlaneProblems() {}

    static Problem of(UpstreamFailure failure) {
        return switch (failure) {
            case CONNECT -> CONNECT_FAILED;
            case CONNECT_TIMEOUT -> CONNECT_TIMEOUT;
            case TLS -> BACKEND_TLS_FAILED;
            case OVERLOADED -> OVERLOADED;
            case NO_SOCKET -> NO_SOCKET;
            case NO_CREDENTIALS -> NO_CREDENTIALS;
            case NO_MEMORY -> LOW_MEMORY;
            case REFUSED -> REFUSED;
            case TOO_LARGE -> TOO_LARGE;
            case RESET -> CONNECTION_LOST;
            case MALFORMED -> BAD_RESPONSE;
            case TIMEOUT -> RESPONSE_TIMEOUT;
        };
    }

    /** Serializes a problem as JSON (RFC 9457). */
    static final class ProblemBody {
        static final String CONTENT_TYPE = "application/problem+json";

        private ProblemBody() {}

        static byte[] of(Problem problem, RequestIds ids) {
            StringBuilder json = new StringBuilder(192);
            json.append("{\"type\":\"urn:weir:problem:").append(problem.type());
            json.append("\",\"title\":");
            text(json, problem.title());
            json.append(",\"status\":").append(problem.status());
            if (!problem.detail().isEmpty()) {
                json.append(",\"detail\":");
                text(json, problem.detail());
            }
            errors(json, problem.errors());
            json.append(",\"requestId\":");
            text(json, ids.requestId());
            if (!ids.traceId().isEmpty()) {
                json.append(",\"traceId\":");
                text(json, ids.traceId());
            }
            return json.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
        }

        private static void errors(StringBuilder json, List<Problem.Fault> errors) {
            String before = ",\"errors\":[";
            for (Problem.Fault fault : errors) {
                json.append(before).append("{\"").append(EnumNames.of(fault.in()));
                json.append("\":");
                text(json, fault.place());
                json.append(",\"detail\":");
                text(json, fault.detail());
                json.append('}');
                before = ",";
            }
            if (!errors.isEmpty()) {
                json.append(']');
            }
        }

        private static void text(StringBuilder json, String value) {
            json.append('"');
            for (int i = 0; i < value.length(); i++) {
                char c = value.charAt(i);
                if (c == '"' || c == '\\') {
                    json.append('\\').append(c);
                } else if (c < 0x20) {
                    json.append(String.format("\\u%04x", (int) c));
                } else {
                    json.append(c);
                }
            }
            json.append('"');
        }
    }
}
