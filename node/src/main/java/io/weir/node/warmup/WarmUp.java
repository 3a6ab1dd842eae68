package io.weir.node.warmup;

import io.weir.config.formation.NodeSettings.WarmUpMode;
import io.weir.config.model.GatewayConfig;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.status.NodeFigures.WarmUpPhase;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.warmup.decide.CostTrend;
import io.weir.node.warmup.decide.CostTrend.Round;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one warm-up of a process. It begins with the first revision that has a listener, and keeps the node from being ready until it ends or
 * no other node is ready. A node that is ready goes on with it only while it has no traffic, and never becomes unready for it.
 * Thread-safe.
 */
public final class WarmUp {
    static final Duration MAX_TIME = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final long PEER_INTERVAL_MILLIS = 1_000;

    /** How long a ready node must have had no traffic before the next round. */
    private static final long QUIET_MILLIS = 250;

    /** On a machine that is short of CPU, a request may time out. */
    private static final int MAX_FAILED_ROUNDS = 3;

    private final WarmUpMode mode;
    private final NodeClock clock;
    private volatile boolean holding;
    private volatile boolean ended;
    private volatile Supplier<CompletionStage<Boolean>> isAnotherReady = () -> CompletableFuture.completedFuture(false);
    private boolean begun;

    /** What does the work. */
    interface Load {
        /** @param goOn asked before each request, on any thread; false ends the round early */
        Round round(BooleanSupplier goOn)
                throws GeneralSecurityException, IOException, InterruptedException, ExecutionException;
    }

    interface LoadFactory {
        Load start() throws GeneralSecurityException, IOException;
    }

    public WarmUp(WarmUpMode mode, NodeClock clock) {
        this.mode = mode;
        this.clock = clock;
        ended = mode == WarmUpMode.NEVER;
        holding = !ended;
    }

    /** Sets how to find out whether another node takes traffic. */
    public void watchPeers(Supplier<CompletionStage<Boolean>> anyIsReady) {
        isAnotherReady = anyIsReady;
    }

    /** Call for each revision that becomes live. Does not block. */
    public void onRevision(GatewayConfig live, DataPlane plane, Telemetry telemetry) {
        if (live.listeners().isEmpty()) {
            holding = false; // in Kubernetes, such a node is ready
        } else if (!ended) {
            begin(() -> new WarmUpRounds(WarmUpPlan.of(live), plane, telemetry, clock), plane::activity);
        }
    }

    /** @param activity changes with real traffic */
    synchronized void begin(LoadFactory load, IntSupplier activity) {
        if (ended || begun) {
            return;
        }
        begun = true;
        if (mode == WarmUpMode.AUTO) {
            askPeers();
        }
        Runnable cancel = clock.onDeadline(MAX_TIME, this::stop);
        Daemons.start("weir-warm-up", () -> {
            try {
                run(load, activity);
            } finally {
                cancel.run();
            }
        });
    }

    private void askPeers() {
        if (holding) {
            isAnotherReady.get().whenComplete((ready, _) -> {
                if (Boolean.TRUE.equals(ready)) {
                    CompletableFuture.delayedExecutor(PEER_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
                            .execute(this::askPeers);
                } else {
                    holding = false;
                }
            });
        }
    }

    private void run(LoadFactory factory, IntSupplier activity) {
        long start = clock.nanos();
        List<Round> rounds = new ArrayList<>();
        try {
            Load load = factory.start();
            int failures = 0;
            while (!ended && !CostTrend.hasSettled(rounds)) {
                int before = activity.getAsInt();
                BooleanSupplier goOn = () -> !ended && (holding || activity.getAsInt() == before);
                try {
                    rounds.add(load.round(goOn));
                    LOG.debug("warm-up: {}", rounds.getLast());
                } catch (ExecutionException e) {
                    if (++failures == MAX_FAILED_ROUNDS) {
                        throw e;
                    }
                }
                if (!goOn.getAsBoolean()) {
                    awaitQuiet(activity);
                }
            }
        } catch (GeneralSecurityException
                | IOException
                | InterruptedException
                | ExecutionException
                | RuntimeException
                | LinkageError e) {
            if (!ended) {
                LOG.warn("the warm-up has failed, so the first requests are slower: {}", e.toString());
            }
            LOG.debug("the warm-up has failed", e);
            return;
        } finally {
            ended = true;
            holding = false;
        }
        LOG.info(
                "warm-up: {} requests in {} ms",
                rounds.stream().mapToLong(Round::requests).sum(),
                TimeUnit.NANOSECONDS.toMillis(clock.nanos() - start));
    }

    private void awaitQuiet(IntSupplier activity) throws InterruptedException {
        int before;
        do {
            before = activity.getAsInt();
            Thread.sleep(QUIET_MILLIS);
        } while (!ended && activity.getAsInt() != before);
    }

    /** Whether the node must not be ready yet. */
    public boolean isHolding() {
        return holding;
    }

    public synchronized WarmUpPhase phase() {
        if (ended || !begun) {
            return WarmUpPhase.NONE;
        }
        return holding ? WarmUpPhase.BEFORE_READINESS : WarmUpPhase.WHILE_IDLE;
    }

    /** Ends it for good, without waiting for its threads. They are not interrupted, since one may be loading a library for the node. */
    public void stop() {
        ended = true;
        holding = false;
    }
}
