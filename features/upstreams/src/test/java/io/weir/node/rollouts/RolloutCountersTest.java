package io.weir.node.rollouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Rollout;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.testkit.TestExchange;
import java.util.List;
import org.junit.jupiter.api.Test;

class RolloutCountersTest {
    @Test
    void requestsThatMeetAHoldDoNotCount() {
        ExchangeRecord failed = new ExchangeRecord();
        failed.route = TestExchange.of("GET /").route();
        failed.upstream = "new";
        failed.status = 503;
        Rollout.Plan plan = new Rollout.Plan(List.of(5000), 1000, 50, 5000);
        RolloutCounters counters = new RolloutCounters(_ -> 0);
        counters.follow(
                List.of(new Rollout(failed.route.name(), "old", "new", plan, "", Rollout.State.RUNNING, 0, 0, 0, "")));

        counters.accept(failed);
        failed.onHold = true;
        counters.accept(failed);

        assertThat(counters.counts())
                .singleElement()
                .satisfies(counts -> assertThat(counts.canary().errors()).isOne());
    }
}
