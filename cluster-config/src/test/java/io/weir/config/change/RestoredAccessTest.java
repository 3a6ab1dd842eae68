package io.weir.config.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(OwnKinds.class)
class RestoredAccessTest {
    private static String text(String consumer, String policies, String denied) {
        return """
                weir: 1
                consumers: [{ name: acme, %s }]
                policies:
                  - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
                  - { name: net, address: { deny: [%s] } }
                routes: [{ name: shop, match: { path: /a }, policies: [%s], respond: { status: 200 } }]
                """.formatted(consumer, denied, policies)
                .replace("KEY", "Ab".repeat(32))
                .replace("REVOKED", "0f".repeat(32));
    }

    private static GatewayConfig model(String text) {
        return Configuration.of(text).document();
    }

    private static String restored(String earlier, String live, String next) {
        RestoredAccess access = new RestoredAccess(
                model(live),
                model(next),
                new RestoredAccess.Revoked(_ -> false, hash -> hash.startsWith("0f"), _ -> false),
                Instant.parse("2027-01-01T00:00:00Z"));
        if (access.mayBeIn(earlier)) {
            access.compareWith(model(earlier));
        }
        return String.join("; ", access.actions());
    }

    @Test
    void aReturnToAnEarlierRevisionNamesTheConsumerThatItEnables() {
        String text = "weir: 1\nconsumers: [{ name: acme, disabled: %b }]";
        RestoredAccess access = new RestoredAccess(
                ConfigReader.read(text.formatted(true), "live").orThrow(),
                ConfigReader.read(text.formatted(false), "next").orThrow(),
                new RestoredAccess.Revoked(_ -> false, _ -> false, _ -> false),
                Instant.EPOCH);

        assertThat(access.consents()).containsExactly(new Consent("acme", "it would enable acme again"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "api-keys: [{ sha256: KEY }] | plan: a | api-keys: [{ sha256: KEY, name: ci }] | make the API key \"ci\" of acme valid again",
                "plan: a | plan: a | api-keys: [{ sha256: KEY }] | ''",
                "api-keys: [{ sha256: REVOKED }] | plan: a | api-keys: [{ sha256: REVOKED }] | ''",
                "api-keys: [{ sha256: KEY }] | api-keys: [{ sha256: KEY }] | api-keys: [{ sha256: KEY, name: ci }] | ''",
                "plan: a | api-keys: [{ sha256: KEY, expires: '2026-01-01T00:00:00Z' }] | api-keys: [{ sha256: KEY }] | make the API key abababab of acme valid again",
                "api-keys: [{ sha256: KEY }] | plan: a | api-keys: [{ sha256: KEY, expires: '2026-01-01T00:00:00Z' }] | ''",
                "api-keys: [{ sha256: KEY, scopes: [write] }] | api-keys: [{ sha256: KEY }] | api-keys: [{ sha256: KEY, scopes: [write] }] | give the scope write back to the API key abababab of acme",
                "groups: [staff] | plan: a | groups: [staff, new] | return acme to the group staff",
                "certificates: [a.example] | plan: a | certificates: [a.example] | make the certificate a.example of acme valid again"
            })
    void reportsWhatAConsumerHadBefore(String earlier, String live, String next, String expected) {
        assertThat(restored(
                        text(earlier, "keys", "10.0.0.1"),
                        text(live, "keys", "10.0.0.1"),
                        text(next, "keys", "10.0.0.1")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "net | 10.0.0.2 | serve the route shop without keys again",
                "keys | 10.0.0.2 | ''",
                "keys, net | 10.0.0.1 | return the access policy net to an earlier version",
                "keys, net | 10.0.0.3 | ''"
            })
    void reportsPoliciesThatAreUndone(String policies, String denied, String expected) {
        assertThat(restored(
                        text("plan: a", "net", "10.0.0.1"),
                        text("plan: a", "keys, net", "10.0.0.2"),
                        text("plan: a", policies, denied)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"api-keys: [{ sha256: KEY }]", "jwt: [{ issuer: idp, subject: s }]"})
    void reportsACredentialThatLeavesARevokedConsumer(String credential) {
        String live = text(credential, "keys", "10.0.0.0/8");
        Function<String, List<String>> after = next -> new RestoredAccess(
                        model(live),
                        model(next),
                        new RestoredAccess.Revoked("acme"::equals, _ -> false, _ -> false),
                        Instant.EPOCH)
                .credentials();
        assertThat(after.apply(live.replace("acme", "other"))).hasSize(1);
        assertThat(after.apply(live.replace("name: acme", "name: acme, groups: [g]")))
                .isEmpty();
    }
}
