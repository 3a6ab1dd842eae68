package io.weir.node.auth.token;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.weir.node.auth.decide.TokenRules;
import io.weir.node.auth.token.JwtVerifier.Jws;
import io.weir.node.auth.token.KeySet.PublicKeyParser;
import io.weir.node.auth.token.TokenValidator.Outcome;
import io.weir.node.testkit.TestKey;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.DenialReason;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class JwtVerifierTest {
    private static final TestKey EC = TestKey.of("ES256", "ec");
    private static final TestKey RSA = TestKey.of("RS256", "rsa");
    private static final TestKey OTHER_RSA = TestKey.of("RS256", "other");
    private static final TestKey ED = TestKey.of("EdDSA", "ed");
    private static final String RFC_PAYLOAD =
            "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ";

    private final AtomicLong seconds = new AtomicLong(1_300_819_000);
    private final AtomicInteger worked = new AtomicInteger();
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

    private record Fixed(KeySet keys) implements IssuerKeys {
        @Override
        public boolean await(Executor loop, Runnable then) {
            return false;
        }

        @Override
        public boolean refetch(Executor loop, Runnable then) {
            return false;
        }
    }

    private JwtVerifier verifier(KeySet keys, TokenRules rules, String... algorithms) {
        BoundedWork work = new BoundedWork(
                task -> {
                    worked.incrementAndGet();
                    task.run();
                },
                1,
                10);
        return new JwtVerifier(new Fixed(keys), Set.of(algorithms), rules, work, clock);
    }

    private static TokenRules joe() {
        return new TokenRules(List.of("joe"), Set.of(), Map.of(), 0, 0, "", false, false);
    }

    private static KeySet jwks(Map<?, ?>... keys) {
        try {
            String text = JSONObjectUtils.toJSONString(Map.of("keys", List.of(keys)));
            return PublicKeyParser.read(text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static KeySet shared(byte[] secret) {
        return new KeySet(List.of(Objects.requireNonNull(JwsKey.ofSecret(secret))));
    }

    private static Map<String, Object> claims() {
        return new HashMap<>(Map.of("iss", "joe", "exp", 1_300_819_380));
    }

    private static Outcome verify(JwtVerifier verifier, String token) {
        byte[] bytes = token.getBytes(StandardCharsets.ISO_8859_1);
        CompletableFuture<Outcome> later = new CompletableFuture<>();
        Outcome now = verifier.verify(Sha256.of(bytes), bytes, Runnable::run, later::complete);
        return now == null ? later.join() : now;
    }

    private static String read(String token) {
        return Base64URL.from(token).decodeToString();
    }

    static Stream<Arguments> examples() {
        return Stream.of(
                Arguments.of(
                        "RFC 7515 A.2",
                        jwks(Map.of(
                                "kty",
                                "RSA",
                                "n",
                                "ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEzP1Pt0Bm4d4QlL"
                                        + "-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-bSf63kpaSHSXndS5z5rexMdbBYUsLA9e"
                                        + "-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aGhyxXFvUK-DWNmoudF8NAco9"
                                        + "_h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ",
                                "e",
                                "AQAB")),
                        "eyJhbGciOiJSUzI1NiJ9." + RFC_PAYLOAD
                                + ".cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YKt_O8W2Fp5jujG"
                                + "bds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNPvkSjtQBMHlb1L07Qe7K0G"
                                + "arZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnvWh6IeYI2w9QOYEUipUTI8np6LbgG"
                                + "Y9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw"),
                Arguments.of(
                        "RFC 7515 A.3",
                        jwks(Map.of(
                                "kty",
                                "EC",
                                "crv",
                                "P-256",
                                "x",
                                "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
                                "y",
                                "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0")),
                        "eyJhbGciOiJFUzI1NiJ9." + RFC_PAYLOAD
                                + ".DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("examples")
    void theExamplesOfTheStandardAreGoodUntilTheyEnd(String name, KeySet keys, String token) {
        JwtVerifier verifier = verifier(keys, joe());
        seconds.set(1_300_819_379);
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Good.class);
        seconds.set(1_300_819_380);
        assertThat(verify(verifier, token)).isEqualTo(new Outcome.Bad(DenialReason.TOKEN_EXPIRED));
        assertThat(verifier.cached(Sha256.of(token.getBytes(StandardCharsets.US_ASCII))))
                .isNull();
    }

    private VerifiedToken verified(JwtVerifier verifier, String subject) {
        Map<String, Object> claims = claims();
        claims.put("sub", subject);
        return ((Outcome.Good) verify(verifier, EC.sign(claims))).token();
    }

    @Test
    void aTokenThatIsSeldomUsedKeepsFewObjects() throws ReflectiveOperationException {
        JwtVerifier verifier = verifier(jwks(EC.jwk()), joe());
        List<Set<Object>> reachable = new ArrayList<>();
        for (String subject : List.of("ada", "bo")) {
            VerifiedToken token = verified(verifier, subject);
            token.cacheResult(this, 1, token.claims());
            seconds.addAndGet(2);
            token.cacheResult(this, 1, token.claims());
            assertThat(token.claims()).containsEntry("sub", subject);
            reachable.add(Collections.newSetFromMap(new IdentityHashMap<>()));
            for (Class<?> type = token.getClass(); type != Object.class; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    field.setAccessible(true);
                    if (!field.getType().isPrimitive() && field.get(token) != null) {
                        reachable.getLast().add(field.get(token));
                    }
                }
            }
        }
        reachable.get(0).removeAll(reachable.get(1));
        assertThat(reachable.get(0))
                .as("what it does not share, none of which refers to anything")
                .extracting(own -> own.getClass().getSimpleName())
                .containsExactlyInAnyOrder("byte[]", "byte[]", "Valid");
    }

    @Test
    void onlyTheLatestBusyTokensKeepTheirResult() {
        BoundedWork work = new BoundedWork(Runnable::run, 1, 10);
        JwtVerifier verifier = JwtVerifier.ofIssuer(new Fixed(jwks(EC.jwk())), joe(), work, clock);
        List<VerifiedToken> tokens = Stream.of("ada", "bo", "cy")
                .map(name -> verified(verifier, name))
                .toList();
        for (VerifiedToken token : tokens) {
            for (int version = 1; version <= 5; version++) {
                token.cacheResult(this, version, "kept");
            }
        }
        assertThat(tokens)
                .extracting(token -> token.cachedResult(this, 5, "dropped"))
                .containsExactly("dropped", "kept", "kept");
    }

    @Test
    void theExampleWithASharedSecretIsGoodOnlyWithTheSecret() {
        String token = "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9." + RFC_PAYLOAD
                + ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
        Base64URL secret = Base64URL.from(
                "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow");
        KeySet good = shared(secret.decode());
        assertThat(verify(verifier(good, joe()), token)).isInstanceOf(Outcome.Good.class);
        assertThat(worked).as("too quick for a worker").hasValue(0);
        KeySet other = shared(new byte[64]);
        assertThat(verify(verifier(other, joe()), token)).isInstanceOf(Outcome.Bad.class);
    }

    @Test
    void theExampleOfEd25519IsGood() {
        KeySet keys = jwks(Map.of("kty", "OKP", "crv", "Ed25519", "x", "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"));
        Jws token = Jws.parse(
                ("eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc.hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhij"
                                + "cNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg")
                        .getBytes(StandardCharsets.US_ASCII));
        assertThat(keys.keys().getFirst().verify(Objects.requireNonNull(token)))
                .as("RFC 8037 A.4")
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"})
    void everyAlgorithmIsCheckedForRealAndOnlyWhereThePolicyAllowsIt(String algorithm) {
        TestKey key = algorithm.matches("[RP]S.*") ? RSA.as(algorithm, "k") : TestKey.of(algorithm, "k");
        KeySet keys = jwks(key.jwk());
        String token = key.sign(claims());
        assertThat(verify(verifier(keys, joe()), token)).isInstanceOf(Outcome.Good.class);
        assertThat(verify(verifier(keys, joe(), algorithm), token)).isInstanceOf(Outcome.Good.class);
        String other = algorithm.equals("ES256") ? "RS256" : "ES256";
        assertThat(verify(verifier(keys, joe(), other), token)).isInstanceOf(Outcome.Bad.class);
        TestKey stranger = algorithm.matches("[RP]S.*") ? OTHER_RSA.as(algorithm, "k") : TestKey.of(algorithm, "k");
        assertThat(verify(verifier(keys, joe()), stranger.sign(claims()))).isInstanceOf(Outcome.Bad.class);
    }

    static Stream<Arguments> forgeries() {
        String good = EC.sign(claims());
        String[] parts = good.split("\\.");
        String json = JSONObjectUtils.toJSONString(claims());
        byte[] publicKey = RSA.publicKey().getEncoded();
        String pem = "-----BEGIN PUBLIC KEY-----\n" + Base64URL.encode(publicKey) + "\n-----END PUBLIC KEY-----\n";
        TestKey stranger = TestKey.of("ES256", "ec");
        return Stream.of(
                forged("none", Base64URL.encode("{\"alg\":\"none\"}") + "." + parts[1] + "."),
                forged(
                        "none with a signature",
                        Base64URL.encode("{\"alg\":\"none\"}") + "." + parts[1] + "." + parts[2]),
                forged("None in another case", EC.sign(Map.of("alg", "nOnE"), claims())),
                forged("no algorithm", EC.signParts("{\"kid\":\"ec\"}", json)),
                forged("an algorithm that is not a string", EC.signParts("{\"alg\":[\"ES256\"],\"kid\":\"ec\"}", json)),
                forged(
                        "a public key (DER) taken for a secret",
                        TestKey.signWithSecret(publicKey, "HS256", "{\"alg\":\"HS256\",\"kid\":\"rsa\"}", json)),
                forged(
                        "a public key (PEM) taken for a secret",
                        TestKey.signWithSecret(
                                pem.getBytes(StandardCharsets.US_ASCII),
                                "HS256",
                                "{\"alg\":\"HS256\",\"kid\":\"rsa\"}",
                                json)),
                forged("the algorithm of another key", EC.sign(Map.of("kid", "rsa"), claims())),
                forged("a key's name and another's signature", stranger.sign(claims())),
                forged("an unknown name", EC.sign(Map.of("kid", "other"), claims())),
                forged("a path for a name", EC.sign(Map.of("kid", "../../../../dev/null"), claims())),
                forged("a statement for a name", EC.sign(Map.of("kid", "x' UNION SELECT 'ec"), claims())),
                forged("a huge name", EC.sign(Map.of("kid", "k".repeat(257)), claims())),
                forged("an empty name", EC.sign(Map.of("kid", ""), claims())),
                forged("a number for a name", EC.sign(Map.of("kid", 7), claims())),
                forged("its own key in the header", stranger.sign(Map.of("kid", "x", "jwk", stranger.jwk()), claims())),
                forged("its own key under our name", stranger.sign(Map.of("jwk", stranger.jwk()), claims())),
                forged("where its key is (jku)", stranger.sign(Map.of("jku", "http://127.0.0.1:1/"), claims())),
                forged("where its certificate is (x5u)", stranger.sign(Map.of("x5u", "http://127.0.0.1:1/"), claims())),
                forged("its own certificate (x5c)", stranger.sign(Map.of("x5c", List.of("MIIB")), claims())),
                forged(
                        "an extension that must be understood",
                        EC.sign(Map.of("crit", List.of("exp"), "exp", 1), claims())),
                forged("b64 as RFC 7797 has it", EC.sign(Map.of("crit", List.of("b64"), "b64", false), claims())),
                forged("an empty list of extensions", EC.sign(Map.of("crit", List.of()), claims())),
                forged("compressed", EC.sign(Map.of("zip", "DEF"), claims())),
                forged("an encrypted token's header", EC.sign(Map.of("enc", "A128GCM"), claims())),
                forged("five parts", good + ".a.b"),
                forged("four parts", good + "."),
                forged("two parts", parts[0] + "." + parts[1]),
                forged("no signature", parts[0] + "." + parts[1] + "."),
                forged("no payload", parts[0] + ".." + parts[2]),
                forged("another payload", parts[0] + "." + Base64URL.encode(json + " ") + "." + parts[2]),
                forged("padding", good + "=="),
                forged("standard base64", good.replace('-', '+').replace('_', '/') + "+"),
                forged("a signature of noughts", parts[0] + "." + parts[1] + "." + Base64URL.encode(new byte[64])),
                forged("white space", " " + good),
                forged("a claim twice", EC.signText(Map.of(), "{\"iss\":\"eve\"," + json.substring(1))),
                forged("an algorithm twice", EC.signParts("{\"alg\":\"none\",\"alg\":\"ES256\",\"kid\":\"ec\"}", json)),
                forged("no object", EC.signText(Map.of(), "[" + json + "]")),
                forged("something behind the object", EC.signText(Map.of(), json + "{}")),
                forged("no JSON", EC.signText(Map.of(), "iss=joe")),
                forged("deep nesting", EC.signText(Map.of(), "{\"a\":" + "[".repeat(5000) + "]".repeat(5000) + "}")),
                forged(
                        "a number without end",
                        EC.signText(Map.of(), "{\"iss\":\"joe\",\"exp\":" + "9".repeat(500) + "}")),
                forged("nothing", ""),
                forged("dots", ".."),
                forged("too large", EC.sign(with("x", "x".repeat(TokenValidator.MAX_LENGTH)))));
    }

    private static Map<String, Object> with(String name, Object value) {
        Map<String, Object> claims = claims();
        claims.put(name, value);
        return claims;
    }

    private static Arguments forged(String reason, String token) {
        return Arguments.of(reason, token);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forgeries")
    void aForgeryIsRefusedAndStaysSo(String reason, String token) {
        JwtVerifier verifier = verifier(jwks(EC.jwk(), RSA.jwk(), ED.jwk()), joe());
        assertThat(verify(verifier, token)).as(reason).isInstanceOf(Outcome.Bad.class);
        assertThat(verify(verifier, token)).as(reason).isInstanceOf(Outcome.Bad.class);
        assertThat(verifier.cached(Sha256.of(token.getBytes(StandardCharsets.ISO_8859_1))))
                .isNull();
        assertThat(worked.get()).as("checked by a worker once at most").isLessThanOrEqualTo(1);
    }

    @Test
    void noTokenThatDiffersInOneCharacterOrSoIsGood() {
        JwtVerifier verifier = verifier(jwks(EC.jwk(), RSA.jwk(), ED.jwk()), joe());
        for (long seed = 1; seed <= 3; seed++) {
            Random random = new Random(seed);
            String good = List.of(EC, RSA, ED).get((int) seed - 1).sign(claims());
            for (int i = 0; i < 250; i++) {
                String mutant = mutate(good, random);
                if (!mutant.equals(good)) {
                    assertThat(verify(verifier, mutant))
                            .as("seed " + seed + " " + mutant)
                            .isInstanceOf(Outcome.Bad.class);
                }
            }
            assertThat(verify(verifier, good)).isInstanceOf(Outcome.Good.class);
        }
    }

    private static String mutate(String token, Random random) {
        StringBuilder text = new StringBuilder(token);
        int at = random.nextInt(text.length());
        switch (random.nextInt(5)) {
            case 0 -> text.setCharAt(at, (char) random.nextInt(256));
            case 1 -> text.insert(at, (char) random.nextInt(256));
            case 2 -> text.deleteCharAt(at);
            case 3 -> text.setLength(at);
            default -> text.append(token, at, text.length());
        }
        return text.toString();
    }

    @Test
    void aTokenWithoutAKeysNameIsTriedWithAllKeysThatSuit() {
        TestKey other = TestKey.of("ES256", "other");
        JwtVerifier verifier = verifier(jwks(other.jwk(), EC.jwk(), RSA.jwk()), joe());
        String nameless = EC.signParts("{\"alg\":\"ES256\"}", JSONObjectUtils.toJSONString(claims()));
        assertThat(read(nameless.split("\\.")[0])).doesNotContain("kid");
        assertThat(verify(verifier, nameless)).isInstanceOf(Outcome.Good.class);
    }

    @Test
    void aKeyIsKnownByItsId() {
        JwsKey key = jwks(EC.jwk()).keys().getFirst();

        assertThat(key.isNamed("ec")).isTrue();
        assertThat(key.isNamed("rsa")).isFalse();
    }

    @Test
    void theTenthKeyIsStillTried() {
        Stream<Map<String, Object>> others =
                Stream.generate(() -> TestKey.of("ES256", "other").jwk()).limit(9);
        KeySet keys = jwks(Stream.concat(others, Stream.of(EC.jwk())).toArray(Map<?, ?>[]::new));
        String nameless = EC.signParts("{\"alg\":\"ES256\"}", JSONObjectUtils.toJSONString(claims()));
        assertThat(verify(verifier(keys, joe()), nameless)).isInstanceOf(Outcome.Good.class);
    }

    @Test
    void aKeyThatTheIssuerWithdrawsTakesItsTokensWithIt() {
        KeySet[] now = {jwks(EC.jwk(), RSA.jwk())};
        IssuerKeys keys = new IssuerKeys() {
            @Override
            public KeySet keys() {
                return now[0];
            }

            @Override
            public boolean await(Executor loop, Runnable then) {
                return false;
            }

            @Override
            public boolean refetch(Executor loop, Runnable then) {
                return false;
            }
        };
        JwtVerifier verifier = new JwtVerifier(keys, Set.of(), joe(), new BoundedWork(Runnable::run, 1, 9), clock);
        String token = EC.sign(claims());
        byte[] hash = Sha256.of(token.getBytes(StandardCharsets.US_ASCII));
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Good.class);
        now[0] = jwks(RSA.jwk(), EC.jwk());
        assertThat(verifier.cached(hash))
                .as("read again, the key is still there")
                .isNotNull();
        now[0] = jwks(RSA.jwk());
        assertThat(verifier.cached(hash)).isNull();
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Bad.class);
        now[0] = jwks(EC.jwk());
        assertThat(verify(verifier, token)).as("a refusal is of its time").isInstanceOf(Outcome.Good.class);
    }

    @Test
    void nobodyIsToldThatATokenIsWrongWhoseKeyMayBeNewerThanThoseThatAreKnown() {
        KeySet known = jwks(RSA.jwk());
        IssuerKeys keys = new IssuerKeys() {
            @Override
            public KeySet keys() {
                return known;
            }

            @Override
            public boolean await(Executor loop, Runnable then) {
                return false;
            }

            @Override
            public boolean areOlderThan(long unixSeconds) {
                return unixSeconds > 1_300_819_000;
            }

            @Override
            public boolean refetch(Executor loop, Runnable then) {
                return false; // somebody has just searched for another key
            }
        };
        JwtVerifier verifier = new JwtVerifier(keys, Set.of(), joe(), new BoundedWork(Runnable::run, 1, 9), clock);
        assertThat(verify(verifier, EC.sign(with("iat", 1_300_819_001)))).isEqualTo(Outcome.UNKNOWN);
        assertThat(verify(verifier, EC.sign(with("iat", 1_300_819_000)))).isInstanceOf(Outcome.Bad.class);
        assertThat(verify(verifier, EC.sign(claims()))).isInstanceOf(Outcome.Bad.class);
        Map<String, Object> others = with("iat", 1_300_819_001);
        others.put("iss", "other");
        assertThat(verify(verifier, EC.sign(others))).isInstanceOf(Outcome.Bad.class);
    }

    @Test
    void aTokenThatBeginsLaterIsGoodThen() {
        JwtVerifier verifier = verifier(jwks(EC.jwk()), joe());
        String token = EC.sign(with("nbf", 1_300_819_100));
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Bad.class);
        seconds.set(1_300_819_100);
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Good.class);
    }

    @Test
    void withTooMuchToDoNothingIsSaidAboutAToken() {
        BoundedWork full = new BoundedWork(_ -> {}, 1, 2);
        JwtVerifier verifier = new JwtVerifier(new Fixed(jwks(EC.jwk())), Set.of(), joe(), full, clock);
        UnaryOperator<String> ask = subject -> {
            byte[] token = EC.sign(with("sub", subject)).getBytes(StandardCharsets.US_ASCII);
            return String.valueOf(verifier.verify(Sha256.of(token), token, Runnable::run, _ -> {}));
        };
        assertThat(Arrays.asList(ask.apply("a"), ask.apply("b"), ask.apply("c")))
                .containsExactly("null", "null", Outcome.UNKNOWN.toString());
    }

    @Test
    void whatIsRememberedIsBounded() {
        TokenCache<Slot> table = new TokenCache<>(64);
        Random random = new Random(5);
        byte[] often = new byte[32];
        random.nextBytes(often);
        table.put(new Slot(often), 0);
        int kept = 0;
        byte[][] all = new byte[1000][32];
        for (byte[] hash : all) {
            random.nextBytes(hash);
            table.put(new Slot(hash), 0);
            kept += table.find(often) == null ? 0 : 1;
        }
        long found = Arrays.stream(all).filter(hash -> table.find(hash) != null).count();
        assertThat(found).isLessThanOrEqualTo(64);
        assertThat(table.find(all[999])).isNotNull();
        assertThat(kept).as("what is asked for stays longer than what is not").isGreaterThan(50);
    }

    private static final class Slot extends TokenCache.Entry {
        Slot(byte[] hash) {
            super(hash.clone(), 100);
        }
    }

    @ParameterizedTest
    @CsvSource({"128, 32", "251, 32", "487, 64", "1000, 128", "1536, 128", "16384, 256"})
    void theCacheGrowsWithTheHeap(long mebibytes, int size) {
        assertThat(TokenCache.sizeFor(mebibytes << 20, 32)).isEqualTo(size);
    }

    private JwtVerifier fetching(Supplier<CompletionStage<KeySource.Fetched>> fetch) {
        KeySource source = new KeySource("test", fetch, clock, new IdentityProviders.FetchCounters());
        return new JwtVerifier(source, Set.of(), joe(), new BoundedWork(Runnable::run, 1, 9), clock);
    }

    private static KeySource.Fetched published(TestKey key) {
        return new KeySource.Fetched(jwks(key.jwk()), Duration.ofMinutes(1));
    }

    @Test
    void aKeyThatIsReplacedUnderItsIdIsFetched() {
        TestKey next = TestKey.of("ES256", "ec");
        AtomicInteger fetches = new AtomicInteger();
        JwtVerifier verifier = fetching(
                () -> CompletableFuture.completedFuture(published(fetches.incrementAndGet() == 1 ? EC : next)));
        assertThat(verify(verifier, EC.sign(claims()))).isInstanceOf(Outcome.Good.class);
        long now = seconds.addAndGet(5);
        assertThat(verify(verifier, next.sign(with("iat", now)))).isInstanceOf(Outcome.Good.class);
        assertThat(verify(verifier, EC.sign(with("iat", now + 1)))).isInstanceOf(Outcome.Bad.class);
        assertThat(fetches).hasValue(2);
    }

    @Test
    void afterAQuietTimeTokensWaitForCurrentKeys() {
        CompletableFuture<KeySource.Fetched> second = new CompletableFuture<>();
        AtomicInteger fetches = new AtomicInteger();
        JwtVerifier verifier = fetching(
                () -> fetches.incrementAndGet() == 1 ? CompletableFuture.completedFuture(published(EC)) : second);
        String token = EC.sign(claims());
        byte[] bytes = token.getBytes(StandardCharsets.US_ASCII);
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Good.class);
        seconds.addAndGet(61);
        assertThat(verifier.cached(Sha256.of(bytes))).isNull();
        CompletableFuture<Outcome> later = new CompletableFuture<>();
        assertThat(verifier.verify(Sha256.of(bytes), bytes, Runnable::run, later::complete))
                .isNull();
        second.complete(published(RSA));
        assertThat(later.getNow(null)).isInstanceOf(Outcome.Bad.class);
    }

    @Test
    void aTokenThatExpiredByAWrongClockIsValidAfterItsCorrection() {
        JwtVerifier verifier = verifier(jwks(EC.jwk()), joe());
        String token = EC.sign(claims());
        seconds.addAndGet(3_600);
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Bad.class);
        seconds.addAndGet(-3_600);
        assertThat(verify(verifier, token)).isInstanceOf(Outcome.Good.class);
    }

    /** RFC 7518 §3.2. */
    @ParameterizedTest
    @CsvSource({"31, ''", "32, HS256", "47, HS256", "48, HS256 HS384", "63, HS256 HS384", "64, HS256 HS384 HS512"})
    void aSecretServesOnlyTheHashesThatAreNoLongerThanItself(int length, String algorithms) {
        JwsKey key = JwsKey.ofSecret(new byte[length]);

        assertThat(Stream.of("HS256", "HS384", "HS512").filter(name -> key != null && key.suits("", name)))
                .containsExactly(algorithms.isEmpty() ? new String[0] : algorithms.split(" "));
    }
}
