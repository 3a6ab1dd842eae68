package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Requirement;
import io.weir.config.parse.Suggestion;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.Authenticator.CredentialStripper;
import io.weir.node.auth.Authenticator.Result;
import io.weir.node.auth.Authenticators.AnonymousAuthenticator;
import io.weir.node.auth.IdentityHeaders.IdentityHeaderTemplates;
import io.weir.node.auth.decide.CredentialRequirement;
import io.weir.node.auth.decide.CredentialRequirement.State;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DenialFormat;
import io.weir.node.state.DryRun;
import io.weir.node.state.StalenessGuard;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks credentials in order until the caller is determined, and strips all of them from the forwarded request. Every
 * failure gets the same 401, whatever the cause.
 */
public final class AuthenticateFilter implements Filter {
    static final Problem UNAUTHENTICATED = Problem.of(401, "unauthenticated", "Authentication required");
    static final Problem REVISION_NOT_LIVE =
            Problem.of(503, "revision-not-live", "This node does not run the current configuration; try another node");
    private static final Problem UNAVAILABLE =
            Problem.of(503, "authentication-unavailable", "Authentication is temporarily unavailable");

    private static final Problem STRANGER = Problem.of(403, "forbidden", "Access denied")
            .withDetail("This login does not match any consumer of the gateway.");

    private static final Problem OUTSIDE_GROUPS = Problem.of(403, "forbidden", "Access denied")
            .withDetail("The consumer is in none of the groups that this route accepts.");

    private final Authenticator[] authenticators;
    private final LoginEndpoints[] logins;
    /** These always strip credentials, even if the policy forwards them. */
    private final Authenticator[] strippers;

    private final boolean forwards;
    private final boolean admitsAnonymous;

    /** Whether a token that one credential rejects may be valid for another, and must then be forwarded. */
    private final boolean sharesTokens;

    private final CredentialRequirement need;
    private final IdentityHeaderTemplates forwarded;
    private final Revocations revocations;
    private final StalenessGuard freshness;
    private final FailedLoginLimiter guesses;
    private final String wanted;
    private final ConsumerIndex consumers;
    private final @Nullable ConsumerScope scope;
    private final HeaderName[] identityHeaders;

    private AuthenticateFilter(
            List<Authenticator> authenticators,
            List<Authenticator> strippers,
            CredentialRequirement need,
            IdentityHeaderTemplates forwarded,
            Revocations revocations,
            FailedLoginLimiter guesses,
            ConsumerIndex consumers,
            @Nullable ConsumerScope scope,
            HeaderName[] identityHeaders) {
        this.consumers = consumers;
        this.scope = scope;
        this.identityHeaders = identityHeaders;
        this.guesses = guesses;
        this.authenticators = authenticators.toArray(Authenticator[]::new);
        this.logins = authenticators.stream()
                .map(Authenticator::login)
                .filter(Objects::nonNull)
                .toArray(LoginEndpoints[]::new);
        this.forwards = !strippers.isEmpty();
        this.admitsAnonymous = authenticators.stream().anyMatch(AnonymousAuthenticator.class::isInstance);
        this.sharesTokens = forwards
                && authenticators.stream()
                                .filter(TokenAuthenticator.class::isInstance)
                                .count()
                        > 1;
        this.strippers = forwards ? strippers.toArray(Authenticator[]::new) : this.authenticators;
        this.wanted = authenticators.stream()
                .map(Authenticator::acceptSignature)
                .filter(text -> !text.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
        this.need = need;
        this.forwarded = forwarded;
        this.revocations = revocations;
        this.freshness = revocations.freshness();
    }

    public static AuthenticateFilter of(
            Policy.Authenticate policy, ConsumerIndex consumers, AuthPorts ports, AuthenticationState state) {
        return of(policy, consumers, ports, state, Map.of());
    }

    static AuthenticateFilter of(
            Policy.Authenticate policy,
            ConsumerIndex consumers,
            AuthPorts ports,
            AuthenticationState state,
            Map<String, OwnIssuer> issuers) {
        List<Authenticator> authenticators = new ArrayList<>();
        FailedLoginLimiter guesses = state.guesses(policy);
        CredentialStripper stripping = new CredentialStripper(policy.forwardCredentials());
        boolean severalServers = policy.requirement().credentials().stream()
                        .flatMap(one -> one instanceof Credential.Introspection asked
                                ? Stream.of(asked.endpoint())
                                : Stream.empty())
                        .distinct()
                        .count()
                > 1;
        AuthenticatorContext parts = new AuthenticatorContext(
                consumers, ports, state, stripping, guesses, issuers, severalServers, policy.name());
        CredentialRequirement need = need(policy.requirement(), parts, authenticators);
        List<Authenticator> strippers = new ArrayList<>();
        if (policy.forwardCredentials()) {
            need(
                    policy.requirement(),
                    new AuthenticatorContext(
                            consumers,
                            ports,
                            state,
                            new CredentialStripper(false),
                            guesses,
                            issuers,
                            severalServers,
                            policy.name()),
                    strippers);
        }
        IdentityHeaderTemplates forwarded = new IdentityHeaderTemplates(policy.forward());
        return new AuthenticateFilter(
                authenticators,
                strippers,
                need,
                forwarded,
                ports.revocations(),
                guesses,
                consumers,
                ConsumerScope.of(policy, consumers),
                IdentityHeaders.writtenBy(policy).stream()
                        .map(HeaderName::loose)
                        .toArray(HeaderName[]::new));
    }

    private static CredentialRequirement need(
            Requirement requirement, AuthenticatorContext parts, List<Authenticator> made) {
        if (requirement instanceof Requirement.One one) {
            made.add(Authenticators.of(one.credential(), parts));
            return new CredentialRequirement.One(made.size() - 1);
        }
        return requirement instanceof Requirement.AnyOf any
                ? new CredentialRequirement.AnyOf(needs(any.items(), parts, made))
                : new CredentialRequirement.AllOf(needs(((Requirement.AllOf) requirement).items(), parts, made));
    }

    private static List<CredentialRequirement> needs(
            List<Requirement> items, AuthenticatorContext parts, List<Authenticator> made) {
        return items.stream().map(item -> need(item, parts, made)).toList();
    }

    @Override
    public String phase() {
        return "authenticate";
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        exchange.request().reserveHeaders(identityHeaders);
        return freshness.isStale(exchange.nowNanos()) ? awaitRevocations(exchange) : examine(exchange);
    }

    /** The node was down or is partitioned, so its revocation list may be stale. */
    private Outcome awaitRevocations(FilterContext exchange) {
        freshness.await(
                exchange.nowNanos(),
                exchange.loop(),
                current -> exchange.resume(
                        current || mayBeAnonymous(exchange) ? examine(exchange) : denyOutOfDate(exchange)));
        return Outcome.WAIT;
    }

    /** A caller without a credential has nothing that could be revoked. {@link #conclude} rejects the others. */
    private boolean mayBeAnonymous(FilterContext exchange) {
        return admitsAnonymous && owner(exchange.head()) == null;
    }

    private static Outcome denyOutOfDate(FilterContext exchange) {
        return exchange.deny(StalenessGuard.OUT_OF_DATE);
    }

    private Outcome examine(FilterContext exchange) {
        if (consumers.rejectsCredentials()) {
            return exchange.deny(REVISION_NOT_LIVE);
        }
        LoginEndpoints own = logins.length == 0 ? null : owner(exchange.head());
        if (own != null) {
            return own.serve(exchange);
        }
        CoreContext.of(exchange).beginCredentialCheck(revocations.version());
        return new CredentialCheck(this, exchange, authenticators, need).run();
    }

    /** The login that owns the requested page. If several share its path, the one that started the flow. */
    private @Nullable LoginEndpoints owner(RequestHead head) {
        LoginEndpoints owner = null;
        for (LoginEndpoints login : logins) {
            if (login.owns(head) && (owner == null || logins.length > 1 && login.began(head))) {
                owner = login;
            }
        }
        return owner;
    }

    /** Strips an unverified credential, so that no backend receives it. */
    void strip(int credential, FilterContext exchange) {
        if (!sharesTokens || !(authenticators[credential] instanceof TokenAuthenticator)) {
            strippers[credential].strip(exchange);
        }
    }

    private void stripUnverifiedTokens(FilterContext exchange, Result[] results) {
        for (int i = 0; i < authenticators.length; i++) {
            if (authenticators[i] instanceof TokenAuthenticator token && !isVerified(token, exchange.head(), results)) {
                strippers[i].strip(exchange);
            }
        }
    }

    private boolean isVerified(TokenAuthenticator token, RequestHead head, Result[] results) {
        for (int i = 0; i < authenticators.length; i++) {
            if (results[i] instanceof Result.ValidCredential
                    && authenticators[i] instanceof TokenAuthenticator other
                    && token.readsSameToken(other, head)) {
                return true;
            }
        }
        return false;
    }

    /** Strips the credential at this index even if the policy forwards credentials. */
    Authenticator stripper(int credential) {
        return strippers[credential];
    }

    /** Whether a backend could read a different credential from the verified one. */
    boolean isAmbiguous(int credential, RequestHead head) {
        return forwards && authenticators[credential].isRepeated(head);
    }

    /** Why the whole consumer is not served, regardless of the credential; null if it is. */
    @Nullable
    DenialReason lockOut(Identity identity) {
        return revocations.lockOut(
                identity.consumer().name(), identity.consumer().disabled());
    }

    FailedLoginLimiter guesses() {
        return guesses;
    }

    Outcome conclude(FilterContext exchange, CredentialRequirement needed, Result[] results, State[] standings) {
        if (needed.state(standings) != State.MET) {
            if (isUndecided(results)) {
                return exchange.deny(UNAVAILABLE);
            }
            return reject(exchange, needed, results, standings);
        }
        if (sharesTokens) {
            stripUnverifiedTokens(exchange, results);
        }
        List<Identity> found = new ArrayList<>(1);
        needed.identities(standings, credential -> {
            if (results[credential] instanceof Result.ValidCredential known) {
                found.add(known.identity());
                if (authenticators[credential] instanceof TokenAuthenticator token) {
                    CoreContext.of(exchange).acceptToken(token, forwards);
                }
            }
        });
        if (admitsAnonymous
                && freshness.isStale(exchange.nowNanos())
                && !found.stream().allMatch(Identity::isAnonymous)) {
            return denyOutOfDate(exchange);
        }
        if (found.size() > 1 && hasHiddenCustomer(found)) {
            return exchange.deny(GrantFilter.FORBIDDEN);
        }
        return found.isEmpty()
                ? Outcome.CONTINUE
                : admit(exchange, found.size() == 1 ? found.getFirst() : merged(found));
    }

    /** Plans and rules see only the first identity, so none of them has named a customer whose credential follows. */
    private static boolean hasHiddenCustomer(List<Identity> found) {
        String first = found.getFirst().consumer().name();
        return found.stream()
                .map(one -> one.consumer().name())
                .anyMatch(name -> !name.equals(first) && io.weir.config.model.Consumer.hasSignedUp(name));
    }

    private Outcome admit(FilterContext exchange, Identity claimed) {
        Identity identity = scope == null ? claimed : scope.confine(claimed);
        if (identity == null) {
            exchange.log().denialReason(DenialReason.UNKNOWN_CONSUMER);
            return exchange.deny(OUTSIDE_GROUPS);
        }
        exchange.identify(identity);
        exchange.request().addLines(identity.requestLines());
        byte[] lines = forwarded.lines(identity);
        if (lines.length > 0) {
            exchange.request().addLines(lines);
        }
        return Outcome.CONTINUE;
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        exchange.request().reserveHeaders(identityHeaders);
        DryRun run = DryRun.of(exchange);
        if (run != null && !run.consumer().isEmpty()) {
            note.accept(assumption(run.consumer(), run.isReplay()));
            return assume(exchange, consumers.assumed(run.consumer()));
        }
        if (owner(exchange.head()) != null) {
            note.accept("this is a page of the login, which the gateway serves itself");
            exchange.response().send(302, "", new byte[0]);
            return Outcome.RESPONDED;
        }
        if (!Arrays.stream(authenticators).allMatch(CredentialCheck::isHarmless)) {
            note.accept("only API keys and tokens are checked here; for other credentials, name the consumer");
        }
        return new CredentialCheck(this, exchange, authenticators, need).dryRun();
    }

    /** Tokens can name any consumer, so an unknown one is no error. */
    private String assumption(String name, boolean isReplay) {
        String text = "assumed to be " + name;
        if (!isReplay && consumers.find(name) == null) {
            List<String> names = consumers.all().stream().map(one -> one.name()).toList();
            text += ", but no such consumer is configured" + Suggestion.didYouMean(name, names);
        }
        return consumers.hasOnlyInvalidKeys(name) ? text + ", but none of its API keys is valid now" : text;
    }

    /** Continues as if the caller had sent valid credentials. */
    private Outcome assume(FilterContext exchange, Identity identity) {
        DenialReason lockOut = lockOut(identity);
        if (lockOut != null) {
            exchange.log().denialReason(lockOut);
            return exchange.deny(UNAUTHENTICATED);
        }
        for (Authenticator authenticator : authenticators) {
            authenticator.strip(exchange);
        }
        return admit(exchange, identity);
    }

    private Outcome reject(FilterContext exchange, CredentialRequirement needed, Result[] results, State[] standings) {
        for (int i = 0; i < results.length; i++) {
            LoginEndpoints pages = authenticators[i].login();
            if (pages != null && results[i] instanceof Result.UnknownSubject) {
                exchange.log().denialReason(reason(results));
                return pages.reject(exchange, STRANGER);
            }
        }
        Outcome begun = beginLogin(exchange, needed, results, standings, results.length);
        if (begun != null) {
            return begun;
        }
        exchange.log().denialReason(reason(results));
        challenge(exchange, results);
        return exchange.deny(UNAUTHENTICATED);
    }

    /**
     * Redirects a browser to a login that could satisfy the requirement.
     *
     * @param end credentials from this index on are ignored
     * @return null if there is no such login or the request is not a browser navigation
     */
    @Nullable
    Outcome beginLogin(
            FilterContext exchange, CredentialRequirement needed, Result[] results, State[] standings, int end) {
        if (logins.length == 0 || !LoginEndpoints.isNavigation(exchange.head())) {
            return null;
        }
        for (int i = 0; i < end; i++) {
            LoginEndpoints pages = authenticators[i].login();
            if (pages != null && results[i] instanceof Result.Absent && couldSatisfy(i, needed, standings)) {
                return pages.begin(exchange);
            }
        }
        return null;
    }

    /** The reason for the first invalid credential. */
    private static DenialReason reason(Result[] results) {
        for (Result result : results) {
            if (result instanceof Result.InvalidCredential wrong) {
                return wrong.reason();
            }
            if (result instanceof Result.UnknownSubject) {
                return DenialReason.UNKNOWN_CONSUMER;
            }
        }
        return DenialReason.NO_CREDENTIAL;
    }

    /** Whether adding this credential could satisfy the requirement. */
    private static boolean couldSatisfy(int credential, CredentialRequirement needed, State[] standings) {
        State[] with = standings.clone();
        with[credential] = State.MET;
        return needed.state(with) != State.UNMET;
    }

    /**
     * Redirects a browser to a login for a page that requires authentication.
     *
     * @return null if there is no login or the request is not a browser navigation
     */
    @Nullable
    Outcome redirectToLogin(FilterContext exchange) {
        return logins.length > 0 && LoginEndpoints.isNavigation(exchange.head()) ? logins[0].begin(exchange) : null;
    }

    /** A credential that could not be checked must not be reported as invalid. */
    private static boolean isUndecided(Result[] results) {
        for (Result result : results) {
            if (result instanceof Result.Unavailable) {
                return true;
            }
        }
        return false;
    }

    /** The first identity, with the scopes and claims of all. */
    private static Identity merged(List<Identity> all) {
        Identity first = all.getFirst();
        Set<String> scopes = new LinkedHashSet<>();
        Map<String, Object> claims = new HashMap<>();
        for (Identity one : all) {
            scopes.addAll(one.scopes());
            one.claims().forEach(claims::putIfAbsent);
        }
        CredentialLifetime credentialLifetime = all.stream()
                .map(Identity::lifetime)
                .reduce(CredentialLifetime::and)
                .orElse(CredentialLifetime.ENDLESS);
        return new Identity(first.consumer(), first.method(), scopes, claims, first.requestLines(), credentialLifetime);
    }

    /** The challenges for a request without credentials; empty if no credential has one. */
    Set<String> challenges() {
        Set<String> challenges = new LinkedHashSet<>();
        for (Authenticator authenticator : authenticators) {
            challenges.add(authenticator.challenge(false));
        }
        challenges.remove("");
        return challenges;
    }

    private void challenge(FilterContext exchange, @Nullable Result[] results) {
        Set<String> challenges = new LinkedHashSet<>();
        for (int i = 0; i < authenticators.length; i++) {
            challenges.add(authenticators[i].challenge(results[i] instanceof Result.InvalidCredential));
        }
        challenges.remove("");
        sendChallenges(exchange, challenges);
        if (!wanted.isEmpty()) {
            exchange.response().addHeader("Accept-Signature", wanted);
        }
    }

    static void sendChallenges(FilterContext exchange, Collection<String> challenges) {
        DenialFormat format = CoreContext.of(exchange).attached(DenialFormat.class);
        for (String challenge : format == null ? challenges : format.challenges(challenges)) {
            exchange.response().addHeader("WWW-Authenticate", challenge);
        }
    }
}
