package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.consumers.StoredConsumers;
import io.weir.node.consumers.WithdrawnRows;
import io.weir.node.log.Row;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class TablePageTest {
    private static List<Row> team(String members) {
        return List.of(new Row("tportal-1".getBytes(StandardCharsets.UTF_8), members.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void aRestoreNamesTheTeamsThatItSetsBack() {
        TablePage saved = TablePage.of(StoredConsumers.TABLE, Row.NONE, team("owner and member"));

        WithdrawnRows accepted = new WithdrawnRows(_ -> new byte[1], _ -> true);
        assertThat(saved.compare(team("owner"), accepted).effects().regaining()).containsExactly("portal-1 (its team)");
        assertThat(saved.compare(team("owner and member"), accepted).effects().regaining())
                .isEmpty();
        assertThat(saved.compare(team("owner"), new WithdrawnRows(_ -> new byte[1], _ -> false))
                        .puts())
                .as("a removed member stays out")
                .isEmpty();
    }
}
