package io.weir.config.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.decide.AccessCondition;
import io.weir.node.auth.decide.AccessSubject;
import io.weir.node.auth.decide.Ternary;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the analysis of random rules with the decision that requests get. */
@Tag("slow")
class AccessAgreementTest {
    private static final String CUSTOMER = "portal-0123456789abcdef01234567";
    private static final List<String> LEAVES = List.of(
            "group: a",
            "group: b",
            "plan: p",
            "plan: q",
            "consumer: ann",
            "scope: s",
            "method: GET",
            "method: [POST, PUT]",
            "authenticated: true",
            "anyone: true");
    private static final List<Request> REQUESTS = requests();

    private record Request(String consumer, List<String> groups, String plan, List<String> scopes, String method)
            implements AccessSubject {
        Caller caller() {
            Consumer.ApiKey key = new Consumer.ApiKey("", Optional.empty(), Optional.empty(), Optional.empty(), scopes);
            return consumer.isEmpty()
                    ? Caller.ANONYMOUS
                    : Caller.of(
                            new Consumer(
                                    consumer,
                                    groups,
                                    Optional.of(plan),
                                    List.of(key),
                                    Optional.empty(),
                                    List.of(),
                                    List.of(),
                                    List.of()),
                            Instant.EPOCH);
        }

        @Override
        public boolean isKnown() {
            return !consumer.isEmpty();
        }

        @Override
        public boolean isAuthenticated() {
            return isKnown();
        }

        @Override
        public Ternary inGroup(String group) {
            return Ternary.of(groups.contains(group));
        }

        @Override
        public boolean hasScope(String scope) {
            return scopes.contains(scope);
        }

        @Override
        public @Nullable Object claim(String name) {
            return null;
        }

        @Override
        public AccessSubject asStranger() {
            return new Request("stranger", List.of(), "", List.of(), method);
        }

        @Override
        public @Nullable X509Certificate certificate() {
            return null;
        }

        @Override
        public @Nullable Object value(String variable) {
            return null;
        }
    }

    private static List<Request> requests() {
        List<Request> all = new ArrayList<>();
        for (String method : List.of("GET", "POST", "DELETE")) {
            all.add(new Request("", List.of(), "", List.of(), method));
            for (String name : List.of("ann", "bob", CUSTOMER)) {
                for (String plan : List.of("", "p", "q")) {
                    IntStream.range(0, 8)
                            .forEach(bits -> all.add(new Request(
                                    name,
                                    List.of((bits & 1) == 0 ? "x" : "a", (bits & 2) == 0 ? "y" : "b"),
                                    plan,
                                    bits < 4 ? List.of() : List.of("s"),
                                    method)));
                }
            }
        }
        return all;
    }

    private static String rule(Random random, int depth) {
        int form = depth == 0 ? 0 : random.nextInt(5);
        return form < 2
                ? "{" + LEAVES.get(random.nextInt(LEAVES.size())) + "}"
                : form == 2
                        ? "{not: " + rule(random, depth - 1) + "}"
                        : IntStream.range(0, 2 + random.nextInt(2))
                                .mapToObj(_ -> rule(random, depth - 1))
                                .collect(Collectors.joining(", ", form == 3 ? "{all-of: [" : "{any-of: [", "]}"));
    }

    private static GatewayConfig config(String one, String other) {
        return ConfigReader.read("""
                weir: 1
                policies:
                  - {name: key, authenticate: {any-of: [{api-key: {header: X-Key}}, {anonymous: {}}]}}
                  - {name: one, authorize: %s}
                  - {name: other, authorize: %s}
                routes: [{name: r, match: {path: /}, policies: [key, one, other], respond: {status: 200}}]
                """.formatted(one, other), "weir.yaml").orThrow();
    }

    private static Set<Request> admitted(GatewayConfig config) {
        List<AccessCondition> rules = config.policies().stream()
                .filter(Policy.Authorize.class::isInstance)
                .map(policy -> AccessCondition.of(((Policy.Authorize) policy).rule()))
                .toList();
        return REQUESTS.stream()
                .filter(request -> rules.stream().allMatch(rule -> rule.evaluate(request) == Ternary.YES))
                .filter(request ->
                        !request.consumer.equals(CUSTOMER) || rules.stream().anyMatch(rule -> rule.names(request)))
                .collect(Collectors.toSet());
    }

    private static Set<Request> analysed(GatewayConfig config) {
        Access access = new Access(config, true);
        List<Grant> grants = access.grants(access.routes().getFirst());
        return REQUESTS.stream()
                .filter(request -> request.caller().left(grants).stream()
                        .anyMatch(grant -> grant.conditions().stream()
                                .allMatch(open -> open.kind() == Condition.Kind.CREDENTIAL
                                        || open.has(request.method) != open.negated())))
                .collect(Collectors.toSet());
    }

    private static boolean reportsGain(GatewayConfig before, GatewayConfig after, boolean customers) {
        return !AccessGains.between(new Access(before, customers), new Access(after, customers), Instant.EPOCH)
                .isEmpty();
    }

    @Test
    void theAnalysisAdmitsWhatTheRulesAdmitAndMissesNoGain() {
        Random random = new Random(60);
        for (int i = 0; i < 1_500; i++) {
            String kept = rule(random, 3);
            String former = rule(random, 2);
            String next = rule(random, 2);
            GatewayConfig before = config(kept, former);
            GatewayConfig after = config(kept, next);
            String rules = kept + " with " + former + ", then " + next;

            // Without a key, any caller is the anonymous one.
            Set<Request> expected = admitted(after);
            expected.addAll(REQUESTS.stream()
                    .filter(request -> expected.contains(new Request("", List.of(), "", List.of(), request.method)))
                    .toList());
            assertThat(analysed(after).equals(expected)).as(rules).isTrue();
            assertThat(reportsGain(before, after, true) || analysed(before).containsAll(expected))
                    .as(rules)
                    .isTrue();
            assertThat(reportsGain(config(kept, "{anyone: true}"), after, false))
                    .as("adding %s to %s", next, kept)
                    .isFalse();
        }
    }
}
