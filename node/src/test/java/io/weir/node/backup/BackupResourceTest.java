package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import java.util.List;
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
