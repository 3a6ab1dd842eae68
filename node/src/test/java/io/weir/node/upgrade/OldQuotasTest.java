package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.quotas.QuotaRows;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OldQuotasTest {
    private static final long END = 1_000_000;

    @Test
    void theClaimsOfAllSheetsBecomeOneCount() {
        Map<String, String> texts = Map.of(
                "a",
                sheet(1, 3, 5).encode(),
                "b",
                sheet(2, 4, 4).encode(),
                "reset 7",
                sheet(0, -2, -2).encode());
        Command move = OldQuotas.move("~quota-7", texts, 0);

        assertThat(move.conditions()).hasSize(3);
        assertThat(move.rows()).singleElement().satisfies(rows -> {
            assertThat(rows.table()).isEqualTo(QuotaRows.table(END));
            assertThat(rows.packed()).isEqualTo(Row.pack(List.of(new Row(QuotaRows.key(7), Row.counts(7)))));
        });
    }

    private static QuotaSheet sheet(long run, long used, long claimed) {
        return new QuotaSheet(run, Map.of(7L, new QuotaSheet.Row(used, claimed, END)));
    }
}
