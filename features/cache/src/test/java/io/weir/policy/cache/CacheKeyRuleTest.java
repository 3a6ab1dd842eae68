package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.TestExchange;
import io.weir.node.testkit.TestHead;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Identity;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.testkit.StubContext;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which requests have the same key. */
final class CacheKeyRuleTest {
    private static final RouteKey PLAIN = route(false, false);

    private static CacheKeyRule rule(String key) {
        String text = "weir: 1\npolicies: [{ name: cache, cache: { key: { " + key + " } } }]";
        return new CacheKeyRule((CachePolicy)
                ConfigReader.read(text, "test.yaml").orThrow().policies().getFirst());
    }

    /** Its rules read the parameter {@code read}. */
    private static RouteKey route(boolean groups, boolean metadata) {
        return new RouteKey(
                "r", List.of(), List.of("read"), groups, metadata, false, false, false, false, false, false, false);
    }

    private static TestHead head(String headers) {
        return TestHead.of("GET / HTTP/1.1\r\n" + headers.replace(" ;; ", "\r\n"));
    }

    private static String key(String rule, RouteKey route, Request request) {
        return rule(rule).discriminator(request, request.head, route);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                | X-Host: a                          | true
            headers: [X-Host] | X-Host: a                          | false
            headers: [X-Site] | X-Host: a                          | true
            ''                | X-Site: a ;; Connection: te, X-Site | true
            ''                | X-Site: a ;; Connection: X-Other   | false
            ''                | TE: trailers ;; Connection: TE     | false
            """)
    void anUnkeyedOverrideOrAHiddenHeaderIsNoticed(String key, String headers, boolean overridden) {
        assertThat(rule(key).isOverridden(head(headers))).isEqualTo(overridden);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                | /p?b=1&a=2&c=3 | /p?b=1&a=2&c=3
            sort-query: true  | /p?b=1&a=2&c=3 | /p?a=2&b=1&c=3
            ignore-query: [c] | /p?b=1&a=2&c=3 | /p?b=1&a=2
            query: [a, b]     | /p?b=1&a=2&c=3 | /p?a=2&b=1
            query: [a]        | /p?b=1         | /p
            """)
    void theUrlHasOnlyTheKeyedParameters(String key, String url, String expected) {
        assertThat(rule(key).url(url)).isEqualTo(expected);
    }

    /** {@code >} separates the client's query from the one that policies have left for the backend. */
    @ParameterizedTest(name = "{4}")
    @CsvSource(delimiter = '|', textBlock = """
            query: [id]         | id=1>id=1&user=a | id=1>id=1&user=b | false | a policy has set a parameter
            query: [id]         | id=1&utm=a>id=1  | id=1&utm=b>id=1  | true  | an unkeyed one was removed
            query: [id, key]    | id=1&key=a>id=1  | id=1&key=b>id=1  | false | a listed one was removed
            query: [id]         | id=1>id=1        | id=2>id=2        | true  | the URL has the listed ones
            ignore-query: [utm] | key=a>           | key=b>           | true  | a removed one was not listed
            """)
    void parametersThatPoliciesChangeAreInTheKey(String rule, String one, String other, boolean same, String reason) {
        assertThat(key(rule, PLAIN, withQuery(one)).equals(key(rule, PLAIN, withQuery(other))))
                .as(reason)
                .isEqualTo(same);
    }

    private static Request withQuery(String queries) {
        String[] parts = queries.split(">", -1);
        Request request = new Request(TestHead.of("GET /?" + parts[0]));
        request.query = parts[1];
        return request;
    }

    @Test
    void eachValueOfAKeyedHeaderHasItsOwnKey() {
        assertThat(List.of("X-Site: a", "X-Site: b", "X-Site:", "X-Other: a").stream()
                        .map(header -> key("headers: [X-Site]", PLAIN, new Request(head(header)))))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void groupsOfTheMatchAreInTheKeyIfRulesReadThem(boolean read) {
        Request one = new Request(head(""));
        Request other = new Request(head(""));
        one.match.groups(Map.of("site", "a"));
        other.match.groups(Map.of("site", "b"));
        assertThat(key("", route(read, false), one).equals(key("", route(read, false), other)))
                .isEqualTo(!read);
    }

    @ParameterizedTest(name = "{5}")
    @CsvSource({
        "c-1, gold, a, true,  true,  the same caller",
        "c-2, gold, a, false, false, another customer under the same name",
        "c-1, free, a, true,  false, rules read the metadata",
        "c-1, free, a, false, true,  no rule reads it",
        "c-1, gold, b, false, false, another token for the backend"
    })
    void aConsumerIsKeyedByAllThatTheBackendGets(
            String externalId, String tier, String token, boolean readsMetadata, boolean same, String reason) {
        RouteKey route = route(false, readsMetadata);
        String first = key("consumer: true", route, ofConsumer("c-1", "gold", "a", ""));
        assertThat(key("consumer: true", route, ofConsumer(externalId, tier, token, ""))
                        .equals(first))
                .as(reason)
                .isEqualTo(same);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            consumer: true                                  | false
            consumer: true, ignore-headers: [Authorization] | true
            consumer: false                                 | true
            """)
    void aForwardedCredentialIsInTheKeyOfAConsumer(String rule, boolean same) {
        Request one = ofConsumer("c-1", "gold", "t", "Authorization: Basic a");
        Request other = ofConsumer("c-1", "gold", "t", "Authorization: Basic b");
        assertThat(key(rule, PLAIN, one).equals(key(rule, PLAIN, other))).isEqualTo(same);

        other = ofConsumer("c-1", "gold", "u", "Authorization: Basic a");
        assertThat(key(rule, PLAIN, one).equals(key(rule, PLAIN, other))).isEqualTo(same);
    }

    private static Request ofConsumer(String externalId, String tier, String token, String headers) {
        ConsumerPlan consumer = new ConsumerPlan(
                "ann", Set.of(), List.of(), "", true, new byte[0], externalId, Map.of("tier", tier), false);
        Request request = new Request(head(headers));
        request.identity = new Identity(consumer, "test", Set.of(), Map.of(), new byte[0]);
        request.token = token;
        return request;
    }

    @ParameterizedTest
    @CsvSource({"'', false", "ignore-headers: [X-Forwarded-Prefix], true"})
    void aHeaderOfThePublicUrlCanBeIgnored(String rule, boolean same) {
        Request one = new Request(head("X-Forwarded-Prefix: /a"));
        Request other = new Request(head("X-Forwarded-Prefix: /b"));
        assertThat(key(rule, PLAIN, one).equals(key(rule, PLAIN, other))).isEqualTo(same);
    }

    @ParameterizedTest
    @CsvSource({"shop, shop", "shop~1a2b, shop"})
    void theNameOfARouteIsWithoutTheDigestOfItsRules(String route, String name) {
        assertThat(RouteKey.name(route)).isEqualTo(name);
    }

    private static final class Request implements StubContext {
        final TestHead head;
        final RouteMatch match = new RouteMatch();
        String query = "";

        @Nullable
        Identity identity;

        @Nullable
        String token;

        Request(TestHead head) {
            this.head = head;
        }

        @Override
        public RequestHead head() {
            return head;
        }

        @Override
        public RouteMatch match() {
            return match;
        }

        @Override
        public String query() {
            return query;
        }

        @Override
        public @Nullable Identity identity() {
            return identity;
        }

        @Override
        public @Nullable String tokenForBackend() {
            return token;
        }

        @Override
        public RouteInfo route() {
            return TestExchange.of(head).route();
        }

        @Override
        public long nowNanos() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Executor loop() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void resume(Filter.Outcome outcome) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Filter.Outcome deny(Problem problem) {
            throw new UnsupportedOperationException();
        }
    }
}
