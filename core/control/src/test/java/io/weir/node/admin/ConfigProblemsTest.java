package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.ConfigService.Outcome;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConfigProblemsTest {
    @Test
    void onlyARejectionLetsTheChangesOfABatchBeTriedSeparately() {
        assertThat(Stream.of(
                                new Outcome.Refused("a", "port 80 is in use"),
                                new Outcome.Cancelled(),
                                new Outcome.Unavailable("no majority"),
                                new Outcome.Unknown(1, "no majority"))
                        .map(outcome -> ConfigProblems.blamesContent(ConfigProblems.of(outcome, OptionalLong.empty()))))
                .containsExactly(true, false, false, false);
    }
}
