package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.cli.BackupFile;
import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.testkit.Secret;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class BackupResourceTest {
    private final FakeNode node = new FakeNode();
    private final AdminClient admin = AdminClient.of(node);

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void restoresOnlyACompleteBackupOfAKnownFormat() throws Exception {
        String state = admin.post("/v1/backup", "")
                .body()
                .lines()
                .filter(line -> !line.startsWith("{\"usage\""))
                .collect(Collectors.joining("\n"));
        for (String body : List.of(
                "",
                "null",
                state.substring(0, state.lastIndexOf('\n')),
                state.substring(0, state.length() - 1),
                state.replace("\"format\":2", "\"format\":3"),
                state.replace("\"text\"", "\"other\""))) {
            assertThat(admin.post("/v1/restore", body).statusCode()).as(body).isEqualTo(400);
        }
        assertThat(admin.post("/v1/restore", state).statusCode()).isEqualTo(200);
        assertThat(node.get(FakeBackups.class).restored)
                .extracting(BackupService.Backup::sets)
                .containsExactly(FakeBackups.SETS);
    }

    @Test
    void sendsTheGeneratedSecretOnlyOnRequest() throws Exception {
        assertThat(admin.post("/v1/backup", "").body()).doesNotContain("secret", Secret.text(1));
        assertThat(admin.send(admin.request("/v1/backup")
                                .header(BackupFile.INCLUDE_SECRET, "true")
                                .POST(HttpRequest.BodyPublishers.noBody()))
                        .body())
                .contains("\"secret\":\"" + Secret.text(1));
    }

    @Test
    void readsTheSecretOfAStoredBackupAndIgnoresUnknownFieldsOfItsHead() throws Exception {
        String stored = """
                {"head":{"format":2,"created":"2027-01-04T00:00:00Z","revision":0,"missing":[],"index":7,"secret":"AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\\n","later":1}}
                {"entry":{"set":"vault","id":"kind/name","text":"AX0Uk0bL9VjHh3St2NQbXX+iSLd/YQ9mkKxeR/Y7KizqvOtEDvNFw1xd"}}
                {"end":true}
                """;
        assertThat(admin.post("/v1/restore", stored).statusCode()).isEqualTo(200);

        BackupService.Backup backup = node.get(FakeBackups.class).restored.getFirst();
        RestorePlan plan = new RestorePlan(
                Map.of(),
                backup.sets(),
                backup.secret(),
                new RestorePlan.Target(Secret.of(2), "me", AcceptedNames.NONE));
        byte[] restored =
                Base64.getDecoder().decode(plan.beforeRevision.getFirst().text());
        assertThat(Secret.of(2).open("kind", "name", restored)).asString().isEqualTo("a key");

        HttpResponse<String> damaged = admin.post("/v1/restore", stored.replace("AAEC", "AA"));
        assertThat(damaged.statusCode()).isEqualTo(400);
        assertThat(damaged.body()).doesNotContain("AwQFBgcI");
    }

    @Test
    void schedulesWaitWhileUsageIsRestored() throws Exception {
        assertThat(admin.post("/v1/restore/usage", "").statusCode()).isEqualTo(200);
        assertThat(node.get(FakeBackups.class).pauses).hasValue(1);
    }

    @Test
    void rejectsDamagedUsage() throws Exception {
        String line =
                "{\"usage\":{\"step\":\"DAY\",\"start\":0,\"origin\":1,\"requests\":1,\"table\":\"AAAAAAAAAAAAAAAA\"}}";
        assertThat(admin.post("/v1/restore/usage", line).statusCode()).isEqualTo(400);
    }
}
