package io.weir.node.policystate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.policystate.decide.SumCounter;
import io.weir.node.policystate.decide.SumKey;
import io.weir.node.policystate.decide.SumLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class CreditFileTest {
    private static final SumKey KEY = new SumKey(1, 2, 3);

    @Test
    void theNextProcessGetsWhatIsLeftOnce(@TempDir Path folder) {
        Path path = folder.resolve("credit");
        CreditFile killed = new CreditFile(path);
        List<SumCounter.Pair> pairs = LongStream.range(0, 10_000)
                .mapToObj(key -> killed.open(new SumKey(key, 2, 3)))
                .toList();
        pairs.get(1).credit().addAndGet(256);
        pairs.get(9_999).unreported().addAndGet(50);

        assertThat(new CreditFile(path).takeLeft())
                .containsExactly(new CreditFile.Left(KEY, 256, 0), new CreditFile.Left(new SumKey(9_999, 2, 3), 0, 50));
        assertThat(new CreditFile(path).takeLeft()).isEmpty();
    }

    @Test
    void aCopyMayShowCreditThatIsUsed(@TempDir Path folder) throws IOException {
        new CreditFile(folder.resolve("credit")).open(KEY).credit().addAndGet(256);

        Path copy = Files.copy(folder.resolve("credit"), folder.resolve("copy"));

        assertThat(new CreditFile(copy).takeLeft()).isEmpty();
    }

    @Test
    void theFirstWriteReturnsWhatIsInherited() {
        SumLedger ledger = new SumLedger(_ -> false, _ -> SumCounter.Pair.inHeap());

        ledger.inherit(KEY, 256, 50);

        assertThat(ledger.next(3, 0).orElseThrow().claims().stream().filter(claim -> claim.amount() != 0))
                .extracting(claim -> claim.count() + " " + claim.amount())
                .containsExactly("TAKEN -256", "SETTLED 50");
    }
}
