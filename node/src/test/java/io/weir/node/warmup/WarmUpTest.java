package io.weir.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.WarmUpMode;
import io.weir.node.status.NodeFigures.WarmUpPhase;
import io.weir.node.testkit.TestClock;
import io.weir.node.warmup.decide.CostTrend.Round;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WarmUpTest {
    private static final Round FLAT = new Round(30_000, 30_000_000, 0);

    private final TestClock clock = new TestClock();
    private final AtomicInteger activity = new AtomicInteger();
    private final AtomicInteger starts = new AtomicInteger();
    private final ScriptedLoad load = new ScriptedLoad();
    private WarmUp warmUp = new WarmUp(WarmUpMode.NEVER, clock);
    private volatile boolean anotherIsReady = true;

    /** Each round waits for the test. */
    private static final class ScriptedLoad implements WarmUp.Load {
        final BlockingQueue<BooleanSupplier> begun = new LinkedBlockingQueue<>();
        final BlockingQueue<Round> results = new LinkedBlockingQueue<>();

        @Override
        public Round round(BooleanSupplier goOn) throws InterruptedException {
            begun.add(goOn);
            return results.take();
        }

        BooleanSupplier awaitRound() throws InterruptedException {
            return Objects.requireNonNull(begun.poll(1, TimeUnit.MINUTES));
        }
    }

    private void begin(WarmUpMode mode) {
        warmUp = new WarmUp(mode, clock);
        warmUp.watchPeers(() -> CompletableFuture.completedFuture(anotherIsReady));
        beginAgain();
    }

    private void beginAgain() {
        warmUp.begin(
                () -> {
                    starts.incrementAndGet();
                    return load;
                },
                activity::get);
    }

    @AfterEach
    void stop() {
        warmUp.stop();
        load.results.add(Round.NONE);
    }

    @Test
    void holdsReadinessUntilTheCostSettlesAndRunsOnce() throws InterruptedException {
        begin(WarmUpMode.AUTO);
        beginAgain();
        load.results.add(FLAT);
        load.awaitRound();
        BooleanSupplier goOn = load.awaitRound();
        activity.incrementAndGet();

        assertThat(goOn.getAsBoolean()).isTrue();
        assertThat(warmUp.phase()).isEqualTo(WarmUpPhase.BEFORE_READINESS);

        load.results.add(FLAT);
        Await.until(() -> "readiness", () -> !warmUp.isHolding());
        beginAgain();

        assertThat(warmUp.phase()).isEqualTo(WarmUpPhase.NONE);
        assertThat(starts).hasValue(1);
    }

    @Test
    void aSingleNodeIsReadyAtOnceAndYieldsToTraffic() throws InterruptedException {
        anotherIsReady = false;
        begin(WarmUpMode.AUTO);

        assertThat(warmUp.phase()).isEqualTo(WarmUpPhase.WHILE_IDLE);
        BooleanSupplier goOn = load.awaitRound();
        assertThat(goOn.getAsBoolean()).isTrue();
        activity.incrementAndGet();
        assertThat(goOn.getAsBoolean()).isFalse();

        load.results.add(Round.NONE);
        assertThat(load.awaitRound().getAsBoolean()).isTrue();
    }

    @Test
    void isReadyWhenTheLastOtherNodeIsNot() {
        begin(WarmUpMode.AUTO);
        assertThat(warmUp.isHolding()).isTrue();

        anotherIsReady = false;

        Await.until(() -> "readiness", () -> warmUp.phase() == WarmUpPhase.WHILE_IDLE);
    }

    @Test
    void alwaysHoldsASingleNodeUntilTheDeadlineEvenIfARoundHangs() throws InterruptedException {
        anotherIsReady = false;
        begin(WarmUpMode.ALWAYS);
        BooleanSupplier goOn = load.awaitRound();
        assertThat(warmUp.isHolding()).isTrue();

        clock.advance(WarmUp.MAX_TIME);

        Await.until(() -> "readiness", () -> !warmUp.isHolding());
        assertThat(goOn.getAsBoolean()).isFalse();
    }

    @Test
    void aFailureMakesTheNodeReady() {
        warmUp = new WarmUp(WarmUpMode.ALWAYS, clock);
        warmUp.begin(
                () -> {
                    throw new IOException("no socket");
                },
                activity::get);

        Await.until(() -> "readiness", () -> !warmUp.isHolding());
    }

    @Test
    void repeatsAFailedRoundTwice() {
        warmUp = new WarmUp(WarmUpMode.ALWAYS, clock);
        warmUp.begin(
                () -> _ -> {
                    starts.incrementAndGet();
                    throw new ExecutionException(new IOException("a wrong status"));
                },
                activity::get);

        Await.until(() -> "readiness", () -> !warmUp.isHolding());
        assertThat(starts).hasValue(3);
    }

    @Test
    void neverHoldsNothing() {
        begin(WarmUpMode.NEVER);

        assertThat(warmUp.isHolding()).isFalse();
        assertThat(warmUp.phase()).isEqualTo(WarmUpPhase.NONE);
    }
}
