package io.weir.node.auth;

import io.weir.config.expression.Expression;
import io.weir.config.expression.Variables;
import io.weir.config.model.Glob;
import io.weir.node.auth.Authenticators.AnonymousAuthenticator;
import io.weir.node.auth.decide.AccessCondition;
import io.weir.node.auth.decide.AccessSubject;
import io.weir.node.auth.decide.Ternary;
import io.weir.node.state.CoreContext;
import io.weir.node.state.McpCall;
import io.weir.node.x509.decide.ClientCertificateNames;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.http.value.Unicode;
import java.security.cert.X509Certificate;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Enforces an access rule. Returns 401 if a missing credential might grant access, otherwise 403. */
public final class AuthorizeFilter implements Filter {
    static final Problem FORBIDDEN = Problem.of(403, "forbidden", "Access denied");

    private static final ConsumerPlan STRANGER = ConsumerPlan.declared("stranger0", Set.of("stranger0"), "");

    private final AccessCondition decision;
    private final @Nullable AuthenticateFilter authenticate;
    private final Set<String> challenges;
    private final HeaderName[] hidden;
    private final Function<FilterContext, Problem> denial;
    private final @Nullable Function<RequestHead, List<String>> readings;

    /**
     * @param authenticate the route's authentication filter
     * @param hidden identity headers, which rules must not see
     */
    public AuthorizeFilter(AccessCondition decision, Optional<AuthenticateFilter> authenticate, HeaderName[] hidden) {
        this(decision, authenticate, hidden, _ -> FORBIDDEN, Optional.empty());
    }

    /**
     * @param denial makes the 403
     * @param readings finds the other paths that the rule must admit too; empty if it does not read the path
     */
    AuthorizeFilter(
            AccessCondition decision,
            Optional<AuthenticateFilter> authenticate,
            HeaderName[] hidden,
            Function<FilterContext, Problem> denial,
            Optional<Function<RequestHead, List<String>>> readings) {
        this.readings = readings.orElse(null);
        this.denial = denial;
        this.decision = decision;
        this.hidden = hidden;
        this.authenticate = authenticate.orElse(null);
        this.challenges = authenticate.map(AuthenticateFilter::challenges).orElse(Set.of());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestSubject subject = new RequestSubject(exchange, exchange.identity(), hidden);
        Ternary truth = decision.evaluate(subject);
        if (truth == Ternary.YES && readings != null) {
            List<String> paths = readings.apply(exchange.head());
            for (int i = 0; i < paths.size() && truth == Ternary.YES; i++) {
                subject.path = paths.get(i);
                truth = decision.evaluate(subject);
            }
        }
        if (truth == Ternary.YES) {
            return Outcome.CONTINUE;
        }

        if (couldAuthenticate(subject)) {
            Outcome begun = authenticate == null ? null : authenticate.redirectToLogin(exchange);
            if (begun != null) {
                return begun;
            }
            AuthenticateFilter.sendChallenges(exchange, challenges);
            exchange.deny(AuthenticateFilter.UNAUTHENTICATED);
        } else {
            askForScopes(exchange, subject);
            ConsumerPlan consumer = exchange.consumer();
            if (truth == Ternary.UNKNOWN && consumer != null && !consumer.hasAllGroups()) {
                exchange.log().denialReason(DenialReason.GROUPS_LEFT_OUT);
                exchange.log().blame(Blame.GATEWAY);
            }

            exchange.deny(denial.apply(exchange));
        }
        return Outcome.RESPONDED;
    }

    /** See {@link AccessCondition#names}. */
    boolean names(FilterContext exchange) {
        return decision.names(new RequestSubject(exchange, exchange.identity(), hidden));
    }

    /** Whether the caller of this request could make that call, if need be after asking its user for further scopes. */
    boolean wouldAllow(FilterContext exchange, McpCall call) {
        RequestSubject subject = new RequestSubject(exchange, exchange.identity(), hidden);
        subject.assumed = call;
        return decision.evaluate(subject) == Ternary.YES
                || !neededScopes(exchange, subject).isEmpty();
    }

    private boolean couldAuthenticate(RequestSubject subject) {
        return !subject.isAuthenticated()
                && !challenges.isEmpty()
                && decision.evaluate(subject.withoutCaller()) == Ternary.UNKNOWN;
    }

    private Set<String> neededScopes(FilterContext exchange, RequestSubject subject) {
        Identity identity = exchange.identity();
        return identity != null && TokenAuthenticator.isTokenIdentity(identity)
                ? decision.neededScopes(subject)
                : Set.of();
    }

    /** If the token lacks only scopes, lists them so that the client can get another (RFC 6750 §3.1). */
    private void askForScopes(FilterContext exchange, RequestSubject subject) {
        Set<String> needed = neededScopes(exchange, subject);
        if (!needed.isEmpty()) {
            exchange.log().denialReason(DenialReason.INSUFFICIENT_SCOPE);
            AuthenticateFilter.sendChallenges(
                    exchange,
                    List.of("Bearer realm=\"weir\", error=\"insufficient_scope\", scope=\"" + String.join(" ", needed)
                            + "\""));
        }
    }

    /** A request, as access rules see it. Only on the exchange's loop, while a filter runs. */
    static final class RequestSubject implements AccessSubject {
        private final FilterContext exchange;
        private final @Nullable Identity identity;
        private final HeaderName[] hidden;

        /** A call that is judged in place of the request's own. */
        private @Nullable McpCall assumed;
        /** The same for a path. */
        private @Nullable String path;

        /** @param hidden identity headers, which rules must not see */
        RequestSubject(FilterContext exchange, @Nullable Identity identity, HeaderName[] hidden) {
            this.exchange = exchange;
            this.identity = identity;
            this.hidden = hidden;
        }

        /** The same request without an identity. */
        RequestSubject withoutCaller() {
            RequestSubject other = new RequestSubject(exchange, null, hidden);
            other.path = path;
            return other;
        }

        @Override
        public AccessSubject asStranger() {
            Identity stranger = identity == null
                    ? null
                    : new Identity(STRANGER, identity.method(), Set.of(), identity.claims(), identity.requestLines());
            RequestSubject other = new RequestSubject(exchange, stranger, hidden);
            other.assumed = assumed;
            return other;
        }

        @Override
        public boolean isKnown() {
            return identity != null;
        }

        @Override
        public boolean isAuthenticated() {
            return identity != null && !identity.method().equals(AnonymousAuthenticator.METHOD);
        }

        @Override
        public Ternary inGroup(String group) {
            if (identity == null) {
                return Ternary.UNKNOWN;
            }
            ConsumerPlan consumer = identity.consumer();
            if (consumer.groups().contains(group)) {
                return Ternary.YES;
            }
            for (String pattern : consumer.knownGroups()) {
                if (Glob.matches(pattern, group)) {
                    return Ternary.NO;
                }
            }
            return Ternary.UNKNOWN;
        }

        @Override
        public boolean hasScope(String scope) {
            return identity != null && identity.scopes().contains(scope);
        }

        @Override
        public @Nullable Object claim(String name) {
            return identity == null ? null : identity.claims().get(name);
        }

        @Override
        public String consumer() {
            return identity == null ? "" : identity.consumer().name();
        }

        @Override
        public String plan() {
            return identity == null ? "" : identity.consumer().plan();
        }

        @Override
        public String method() {
            Method method = assumed == null ? exchange.head().method() : Method.POST;
            return method == Method.OTHER ? exchange.head().methodText() : method.name();
        }

        @Override
        public @Nullable X509Certificate certificate() {
            ClientTls tls = exchange.tls();
            return tls == null || tls.clientChain().isEmpty()
                    ? null
                    : tls.clientChain().getFirst();
        }

        @Override
        public @Nullable Object value(String variable) {
            if (Variables.isOfConsumer(variable)) {
                return identity == null ? null : ofConsumer(variable, identity);
            }
            if (Variables.isOfCertificate(variable)) {
                X509Certificate certificate = certificate();
                return certificate == null ? null : ofCertificate(variable, certificate);
            }
            if (Variables.isOfMcp(variable)) {
                McpCall call = assumed == null ? CoreContext.of(exchange).attached(McpCall.class) : assumed;
                return call == null
                        ? null
                        : Unicode.normalize(variable.equals(Variables.MCP_TOOL) ? call.tool() : call.method());
            }
            RequestHead head = exchange.head();
            return switch (variable) {
                case Variables.METHOD -> method();
                case Variables.HOST -> head.text(head.hostStart(), head.hostEnd());
                case Variables.PATH -> path != null ? path : head.text(head.pathStart(), head.pathEnd());
                case Variables.HEADERS -> new RequestHeaderMap(exchange.current(), hidden);
                case Variables.SECURE -> exchange.isSecure();
                case Variables.ROUTE -> exchange.route().name();
                case Variables.ADDRESS -> IpAddress.text(head.clientAddress());
                case Variables.COUNTRY -> head.clientLocation().country();
                case Variables.ASN -> head.clientLocation().asn();
                default -> null;
            };
        }

        private static @Nullable Object ofConsumer(String variable, Identity identity) {
            return switch (variable) {
                case Variables.CONSUMER -> identity.consumer().name();
                case Variables.GROUPS ->
                    identity.consumer().knownGroups().isEmpty()
                            ? null
                            : List.copyOf(identity.consumer().groups());
                case Variables.PLAN -> identity.consumer().plan();
                case Variables.EXTERNAL_ID -> identity.consumer().externalId();
                case Variables.METADATA ->
                    Claims.forExpression(identity.consumer().metadata());
                case Variables.SCOPES -> List.copyOf(identity.scopes());
                case Variables.CLAIMS -> Claims.forExpression(identity.claims());
                case Variables.CREDENTIAL -> identity.method();
                default -> null;
            };
        }

        private static @Nullable Object ofCertificate(String variable, X509Certificate certificate) {
            return switch (variable) {
                case Variables.CERTIFICATE_NAMES ->
                    ClientCertificateNames.alternatives(certificate).orElse(null);
                case Variables.CERTIFICATE_SUBJECT ->
                    Unicode.normalize(certificate.getSubjectX500Principal().getName());
                case Variables.CERTIFICATE_ISSUER ->
                    Unicode.normalize(certificate.getIssuerX500Principal().getName());
                default -> null;
            };
        }

        /**
         * A lazy view of the request headers by lower-case name; repeated values are comma-joined (RFC 9110 §5.3). Omits
         * credentials, which are secret, and the client's copies of identity headers.
         */
        private static final class RequestHeaderMap extends AbstractMap<String, String> {
            private static final HeaderName[] SECRET = {
                HeaderName.of("authorization"), HeaderName.of("proxy-authorization"), HeaderName.of("cookie")
            };

            private final RequestHead head;
            private final HeaderName[] hidden;

            /** @param hidden further headers to omit */
            RequestHeaderMap(RequestHead head, HeaderName[] hidden) {
                this.head = head;
                this.hidden = hidden;
            }

            @Override
            public boolean containsKey(Object key) {
                return get(key) != null;
            }

            @Override
            public @Nullable String get(Object key) {
                if (!(key instanceof String name) || !name.equals(name.toLowerCase(Locale.ROOT))) {
                    return null;
                }
                HeaderName field = HeaderName.of(name);
                int first = head.indexOf(field, 0);
                if (hasOtherSpelling(field, HeaderName.loose(name))) {
                    throw new IllegalStateException(
                            "a backend may read another value"); // which makes the expression unknown
                }
                String found = first < 0 || isHidden(first) ? null : head.joined(field, ", ");
                if (found != null && found.length() > Expression.MAX_VALUE_LENGTH) {
                    throw new IllegalStateException("too long to evaluate"); // which makes the expression unknown
                }
                return found;
            }

            @Override
            public Set<Map.Entry<String, String>> entrySet() {
                Map<String, String> all = new LinkedHashMap<>();
                for (int i = 0; i < head.headerCount(); i++) {
                    if (!isHidden(i)) {
                        String name =
                                head.text(head.nameStart(i), head.nameEnd(i)).toLowerCase(Locale.ROOT);
                        all.merge(
                                name,
                                head.text(head.valueStart(i), head.valueEnd(i)),
                                (one, next) -> one + ", " + next);
                    }
                }
                return all.entrySet();
            }

            /** Many backends take {@code X_Tenant} for {@code X-Tenant}. */
            private boolean hasOtherSpelling(HeaderName exact, HeaderName loose) {
                for (int i = head.indexOf(loose, 0); i >= 0; i = head.indexOf(loose, i + 1)) {
                    if (!exact.matches(head.buffer(), head.nameStart(i), head.nameEnd(i))
                            && !head.isSetByPolicy(i)
                            && !isHidden(i)) {
                        return true;
                    }
                }
                return false;
            }

            private boolean isHidden(int field) {
                return isOneOf(SECRET, field) || !head.isSetByPolicy(field) && isOneOf(hidden, field);
            }

            private boolean isOneOf(HeaderName[] names, int field) {
                for (HeaderName name : names) {
                    if (name.matches(head.buffer(), head.nameStart(field), head.nameEnd(field))) {
                        return true;
                    }
                }
                return false;
            }
        }
    }
}
