package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.quotas.decide.QuotaAccount;
import io.weir.node.quotas.decide.QuotaCredit;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.upgrade.decide.QuotaSheet;
import io.weir.node.upgrade.decide.SheetClaims;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SheetClaimsTest {
    private static final long END = 1_000_000;
    private static final QuotaKey KEY = new QuotaKey(new QuotaAccount(1, 10, 1, false, END, "~quota"), 7);

    private final SheetClaims claims = new SheetClaims("new", 1);
    private final Map<String, QuotaSheet> sheets = new HashMap<>();
    private final List<Long> results = new ArrayList<>();

    @Test
    void waitsForTheReserveOfAnOldNodeAndDeniesOnlyWhatIsSpent() {
        sheets.put("a-old", sheet(2, 5, 8));
        for (int count = 0; count < 6; count++) {
            claims.await(new SheetClaims.Waiter(KEY, results::add, () -> {}, 0));
        }
        rounds();
        assertThat(results).containsExactly(1L, 0L);

        sheets.put("a-old", sheet(2, 6, 6));
        rounds();
        assertThat(results).containsExactly(1L, 0L, 1L, 0L, QuotaCredit.DENIED, QuotaCredit.DENIED);
        assertThat(sheets).containsEntry("new", sheet(1, 4, 4));
    }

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

    private void rounds() {
        for (int round = 0; round < 4; round++) {
            claims.plan(0).ifPresent(sheet -> sheets.put("new", sheet));
            claims.confirm(sheets, Set.of(1L, 2L));
        }
    }

    private static QuotaSheet sheet(long run, long used, long claimed) {
        return new QuotaSheet(run, Map.of(KEY.id(), new QuotaSheet.Row(used, claimed, END)));
    }
}
