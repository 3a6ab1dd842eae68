package io.weir.node.auth.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.ClaimMapping;
import io.weir.config.model.Credential.TokenKeys;
import io.weir.config.model.Policy;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ConfigReader;
import io.weir.node.secrets.Sealer;
import io.weir.node.testkit.Secret;
import io.weir.protocol.hash.Sha256;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {
    private final AtomicLong seconds = new AtomicLong(1_000_000);
    private final TokenClock clock = new TokenClock() {
        @Override
        public long nanos() {
            return seconds.get() * 1_000_000_000;
        }

        @Override
        public long seconds() {
            return seconds.get();
        }
    };
    private final Sessions sessions = sessions("weir", Secret.of(1));

    /** An hour long, ten minutes idle. */
    private Sessions sessions(String client, Sealer sealing) {
        return sessions(client, sealing, Optional.empty());
    }

    private Sessions sessions(String client, Sealer sealing, Optional<Duration> refresh) {
        Credential.Oidc policy = new Credential.Oidc(
                "https://id.example",
                new TokenKeys.Discovered(Optional.empty(), Optional.empty(), false),
                client,
                new SecretRef(SecretRef.Kind.ENV, "S"),
                List.of("openid"),
                Map.of(),
                "/begin",
                "/in",
                "/out",
                "/back",
                Optional.empty(),
                new Credential.Session("s", Duration.ofHours(1), Duration.ofMinutes(10), refresh),
                List.of(),
                List.of(),
                ClaimMapping.DEFAULT,
                Optional.empty(),
                Optional.empty(),
                Credential.ProviderLogout.ID_TOKEN);
        return new Sessions(policy, sealing, clock);
    }

    private static @Nullable SessionToken open(Sessions sessions, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
        return sessions.open(Sha256.of(bytes), bytes, 0, bytes.length);
    }

    @Test
    void readsALifetimeWithAFraction() {
        Sessions refreshing = sessions("weir", Secret.of(1), Optional.of(Duration.ofMinutes(5)));
        assertThat(refreshing
                        .granted(Map.of("expires_in", new BigDecimal("299.0")), "")
                        .accessEnd())
                .isEqualTo(seconds.get() + 299);
    }

    private String begin(Sessions at) {
        return Objects.requireNonNull(at.begin(
                Map.of("sub", "ann", "groups", List.of("a", "b")), at.granted(Map.of(), ""), SessionToken.Login.NONE));
    }

    @Test
    void aSessionIsWhatItWasMadeOf() {
        SessionToken session = Objects.requireNonNull(open(sessions, begin(sessions)));
        assertThat(session.claims())
                .containsEntry("sub", "ann")
                .containsEntry("groups", List.of("a", "b"))
                .containsEntry("weir-session", session.id());
        assertThat(Objects.requireNonNull(open(sessions, begin(sessions))).id()).isNotEqualTo(session.id());
    }

    @Test
    void aSessionEndsWhenNobodyUsesIt() {
        String value = begin(sessions);
        seconds.addAndGet(599);
        assertThat(open(sessions, value)).isNotNull();
        seconds.incrementAndGet();
        assertThat(open(sessions, value)).isNull();
        assertThat(open(sessions("weir", Secret.of(1)), value))
                .as("nor at another node")
                .isNull();
    }

    @Test
    void aSessionThatIsUsedGoesOnButNotForEver() {
        long start = seconds.get();
        String value = begin(sessions);
        int renewals = 0;
        String id = Objects.requireNonNull(open(sessions, value)).id();
        while (true) {
            SessionToken session = open(sessions, value);
            if (session == null) {
                break;
            }
            assertThat(session.id()).as("it stays the same session").isEqualTo(id);
            String renewed = sessions.renewed(session);
            if (renewed != null) {
                renewals++;
                value = renewed;
            }
            seconds.addAndGet(30);
        }
        assertThat(seconds.get() - start).isEqualTo(3600);
        assertThat(renewals)
                .as("every quarter of the idle time, while it helps")
                .isBetween(18, 24);
    }

    @Test
    void aSessionIsSealedForItsPolicyWithTheClustersSecret() {
        String value = begin(sessions);
        assertThat(open(sessions("weir", Secret.of(2, 1)), value))
                .as("the secret before the last")
                .isNotNull();
        assertThat(open(sessions("weir", Secret.of(2)), value))
                .as("another secret")
                .isNull();
        assertThat(open(sessions("other", Secret.of(1)), value))
                .as("another client")
                .isNull();
        assertThat(value).doesNotContain("ann");
    }

    @Test
    void whatDoesNotFitIntoOneCookieIsPackedAndWhatDoesNotFitIntoFourIsNotBegun() {
        String noise = new Random(5)
                .ints(16_000, 'A', 'Z')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        for (int length : new int[] {2_700, 3_000, 12_000}) {
            String value = Objects.requireNonNull(sessions.begin(
                    Map.of("sub", noise.substring(0, length)), SessionToken.Grant.NONE, SessionToken.Login.NONE));
            assertThat(value.length() <= Sessions.MAX_PART_LENGTH).isEqualTo(length < 12_000);
            SessionToken session = Objects.requireNonNull(open(sessions, value));
            assertThat(session.claims()).containsEntry("sub", noise.substring(0, length));
        }
        assertThat(sessions.begin(
                        Map.of("sub", noise, "name", noise.toLowerCase(Locale.ROOT)),
                        SessionToken.Grant.NONE,
                        SessionToken.Login.NONE))
                .isNull();
    }

    @Test
    void aSessionOfBeforeTheIssuerWasAskedAgainGoesOnAsItWas() {
        Sessions refreshing = sessions("weir", Secret.of(1), Optional.of(Duration.ofMinutes(1)));
        String value = begin(sessions);
        seconds.addAndGet(90);
        SessionToken session = Objects.requireNonNull(open(refreshing, value));
        assertThat(refreshing.isStale(session)).isFalse();
        assertThat(open(sessions, begin(refreshing)))
                .as("and the other way round")
                .isNotNull();
        SessionToken own = Objects.requireNonNull(open(refreshing, begin(refreshing)));
        assertThat(refreshing.isStale(own)).isFalse();
        seconds.addAndGet(60);
        assertThat(refreshing.isStale(own)).isTrue();
    }

    @Test
    void noiseIsNoSession() {
        String good = begin(sessions);
        for (long seed = 1; seed <= 3_000; seed++) {
            Random random = new Random(seed);
            StringBuilder noise = new StringBuilder(random.nextBoolean() ? good : "");
            for (int i = random.nextInt(4); i >= 0; i--) {
                noise.insert(random.nextInt(noise.length() + 1), (char) random.nextInt(256));
            }
            if (!noise.toString().equals(good)) {
                assertThat(open(sessions, noise.toString())).as("seed " + seed).isNull();
            }
        }
    }

    /** The sessions of a policy that is loaded now. */
    private Sessions selecting(String fields) {
        Policy policy = ConfigReader.read(
                        "weir: 1\npolicies: [{ name: in, authenticate: { any-of: [{ oidc: { issuer: \"https://id\", client-id: c, client-secret: \"env:S\", "
                                + fields + " } }] } }]",
                        "test.yaml")
                .orThrow()
                .policies()
                .getFirst();
        return new Sessions(
                (Credential.Oidc) ((Policy.Authenticate) policy)
                        .requirement()
                        .credentials()
                        .getFirst(),
                Secret.of(1),
                clock);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    groups-claim: g, keep-groups: [a]    | groups-claim: g, keep-groups: [a, b] | false
                    groups-claim: g, keep-groups: [a]    | groups-claim: g, keep-groups: ["a*"] | false
                    groups-claim: g, keep-groups: [a]    | groups-claim: g                      | false
                    groups-claim: g                      | groups-claim: h                      | false
                    claims: [email]                      | groups-claim: g                      | false
                    claims: [email]                      | claims: [email, name]                | false
                    claims: [email]                      | consumer: { claim: name }            | false
                    groups-claim: g, keep-groups: [LONG] | groups-claim: g, keep-groups: [b, LONG] | false
                    groups-claim: g, keep-groups: [LONG] | groups-claim: g, keep-groups: [LONG] | true
                    groups-claim: g, keep-groups: [a, b] | groups-claim: g, keep-groups: [b]    | true
                    groups-claim: g, keep-groups: ["a*"] | groups-claim: g, keep-groups: [ab]   | true
                    groups-claim: g                      | groups-claim: g, keep-groups: [a]    | true
                    groups-claim: g, claims: [email]     | consumer: { claim: email }           | true
                    """)
    void aSessionEndsWhenThePolicySelectsMore(String before, String after, boolean continues) {
        String many = IntStream.range(0, 100).mapToObj(i -> "group-" + i).collect(Collectors.joining(", "));
        String value = begin(selecting(before.replace("LONG", many)));
        assertThat(value).hasSizeLessThan(500);
        seconds.incrementAndGet();
        assertThat(open(selecting(after.replace("LONG", many)), value) != null).isEqualTo(continues);
    }

    @Test
    void aPolicyThatSharesTheCookieKnowsOnlyTheGroupsThatWereKept() {
        Sessions wide = selecting("groups-claim: g");
        SessionToken session =
                Objects.requireNonNull(open(wide, begin(selecting("groups-claim: g, keep-groups: [a]"))));
        assertThat(session.knownGroups()).containsExactly("a");
        seconds.addAndGet(600);
        assertThat(knownGroups(wide, wide.renewed(session))).containsExactly("a");
        assertThat(knownGroups(wide, wide.refreshed(session, null, SessionToken.Grant.NONE)))
                .containsExactly("a");
        assertThat(knownGroups(wide, wide.refreshed(session, Map.of("sub", "ann"), SessionToken.Grant.NONE)))
                .containsExactly("*");
        assertThat(knownGroups(wide, begin(selecting("groups-claim: h")))).isEmpty();
    }

    private static List<String> knownGroups(Sessions at, @Nullable String value) {
        return Objects.requireNonNull(open(at, Objects.requireNonNull(value))).knownGroups();
    }

    @Test
    void opensCookiesOfEarlierAndLaterReleases() {
        Sessions at = selecting("groups-claim: g, keep-groups: [a]");
        for (String more : List.of("", ",\"later\":{}")) {
            String json = "{\"id\":\"x\",\"started\":999990,\"seen\":999990,\"claims\":{\"sub\":\"ann\"}" + more + "}";
            byte[] sealed = Secret.of(1)
                    .seal("oidc-session", "https://id c weir-session", json.getBytes(StandardCharsets.UTF_8));
            assertThat(knownGroups(at, Base64.getUrlEncoder().withoutPadding().encodeToString(sealed)))
                    .containsExactly("a");
        }
    }
}
