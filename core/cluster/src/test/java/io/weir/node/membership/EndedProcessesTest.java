package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndedProcessesTest {
    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "3, a b, a b, true, both survivors miss it",
        "3, a b, a, false, a firewall rejects only this node",
        "3, a, a b, false, the other witness has failed since its report",
        "2, a, a, false, half is no majority",
        "5, a b c, a b c, true, two of five have ended",
        "4, a b, a b, false, two of four have ended"
    })
    void downsAMemberOnlyIfAMajorityOfAllCoreNodesMissesIt(
            int cores, String witnesses, String reporting, boolean downed, String why) {
        assertThat(EndedProcesses.isConfirmed(
                        "x", cores, List.of(witnesses.split(" ")), (witness, _) -> reporting.contains(witness)))
                .isEqualTo(downed);
    }
}
