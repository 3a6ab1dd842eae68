package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.CallerNames;
import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(NoLeaks.class)
final class KeyListTest {
    @Test
    @Tag("wire")
    void listedKeysAndThoseOfConsumersAreIndependent(@TempDir Path folder) throws IOException {
        Path list = Files.writeString(
                folder.resolve("keys"),
                "# callers\r\nann:%s\r\n\r\nbob: %s\nacme:%s\n"
                        .formatted(Hashes.sha256("listed"), Hashes.sha256("copied"), Hashes.sha256("namesake")));
        String document = """
                policies:
                  - name: in
                    authenticate:
                      any-of: [{ api-key: { header: X-Listed, keys: "file:%s" } }, { api-key: { header: X-Key } }]
                      consumer-groups: [shop]
                consumers: [{ name: acme, groups: [shop], api-keys: [{ sha256: %s, name: a }, { sha256: %s }] }]
                """.formatted(list, Hashes.sha256("copied"), Hashes.sha256("own"));
        List<String> counted = new CopyOnWriteArrayList<>();
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .route("policies: [in]")
                        .more(document)
                        .toString());
                WireClient client = gateway.client()) {
            gateway.observe(record -> {
                if (record.consumer != null) {
                    counted.add(CallerNames.shown(record.consumer.key()) + " " + record.apiKey);
                }
            });

            for (String header : List.of("X-Key: listed", "X-Listed: own", "X-Listed: namesake")) {
                assertThat(client.get("/", header + "\r\n").status()).as(header).isEqualTo(401);
            }
            for (String header : List.of("X-Listed: listed", "X-Listed: copied", "X-Key: copied")) {
                assertThat(client.get("/", header + "\r\n").status()).as(header).isEqualTo(200);
            }

            Await.until(() -> "three records in " + counted, () -> counted.size() == 3);
            assertThat(counted).containsExactly("ann (in key list) listed", "bob (in key list) listed", "acme a");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ann:opensesame    | line 1: is not a name with a hash",
                "opensesame        | line 1: is not a name with a hash",
                ":HASH             | line 1: is not a name with a hash",
                "ann:HASH;bob:HASH | line 2: the same key is in line 1"
            })
    void aMistakeNamesItsLineAndNoKey(String lines, String message) {
        String hash = Hashes.sha256("opensesame");
        String text = lines.replace(';', '\n').replace("HASH", hash);

        assertThatThrownBy(() -> new KeyList("in", "file:keys", text, Revocations.NONE))
                .isInstanceOf(StagingException.class)
                .hasMessageStartingWith("policy in: file:keys, " + message)
                .hasMessageNotContainingAny("opensesame", hash.substring(0, 8));
    }

    @Test
    void aKeyInPlaceOfTheReferenceIsNotQuoted() {
        String text =
                "weir: 1\npolicies: [{ name: in, authenticate: { any-of: [{ api-key: { header: X-Key, keys: opensesame } }] } }]";

        assertThat(ConfigReader.read(text, "weir.yaml").mistakes().toString())
                .contains("api-key.keys")
                .doesNotContain("opensesame");
    }

    private static CredentialLifetime lifetimeOfAnn(Revocations revocations) {
        ConsumerIndex.Key key = new KeyList("in", "file:keys", "ann:" + Hashes.sha256("a"), revocations)
                .find(HexFormat.of().parseHex(Hashes.sha256("a")));
        return Objects.requireNonNull(key).identity().lifetime();
    }

    @ParameterizedTest
    @CsvSource({"in, ann, a, false", "in, ann, b, true", "in, bob, a, true", "other, ann, a, true"})
    void aStreamEndsWhenARevisionNoLongerListsItsKey(String policy, String name, String key, boolean ends) {
        KeyList list = new KeyList(policy, "file:keys", name + ":" + Hashes.sha256(key), Revocations.NONE);
        KeyList.OfRevision revision = new KeyList.OfRevision(
                Map.of(policy, List.of(list)),
                Map.of(),
                new ConsumerIndex(List.of(), Revocations.NONE, InstantSource.system()));

        assertThat(lifetimeOfAnn(Revocations.NONE).isRevoked(revision)).isEqualTo(ends);
    }

    @ParameterizedTest
    @CsvSource({"CONSUMER, ann, true", "CONSUMER, bob, false", "API_KEY, a, true", "API_KEY, b, false"})
    void aListedKeyCanBeRevoked(Revocations.Kind kind, String value, boolean revoked) {
        SwitchedRevocations revocations = new SwitchedRevocations();
        revocations.revoke(kind, kind == Revocations.Kind.API_KEY ? Hashes.sha256(value) : value);

        assertThat(lifetimeOfAnn(revocations).isRevoked()).isEqualTo(revoked);
    }
}
