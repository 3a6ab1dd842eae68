package io.weir.node.waf;

import io.weir.config.model.Policy;
import io.weir.node.support.Daemons;
import io.weir.node.support.ProcessMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the engine processes of a node among its checks. Each process runs one check at a time, so a crash or a kill fails only that.
 * One thread owns all state, and others reach it through a queue without locks. It sleeps while there is no work.
 */
final class EnginePool implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(EnginePool.class);
    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(1);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A client whose check took this long, or ended an engine, may only use half of the workers for a minute. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long CONFINED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Checks that the pool's thread has not seen yet. There are only so many if it lacks the CPU. */
    private static final int MAX_ARRIVING = 4096;

    private final String library;
    private final Supplier<List<Policy>> live;
    private final Consumer<String> onFailure;
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicInteger arriving = new AtomicInteger();
    private final Thread thread = Daemons.named("weir-waf").newThread(this::run);

    private final FairQueue<Check> queue = new FairQueue<>();
    private final Queue<Trial> trials = new ArrayDeque<>();
    private final EngineBudget budget = EngineBudget.of(ProcessMemory.read());
    private final WantedRules wanted = new WantedRules();
    private final List<EngineWorker> workers = new ArrayList<>();
    private final Map<String, Long> confinedSince = new HashMap<>();
    private WafPolicy.Capacity capacity = WafPolicy.Capacity.NONE;
    private long tickedNanos = System.nanoTime();
    private long sweptNanos = tickedNanos;

    private volatile boolean closed;
    volatile int waiting;
    volatile int ready;

    /** Rules that no engine has accepted yet. */
    private record Trial(WafPolicy policy, RuleSet rules, CompletableFuture<Boolean> result) {}

    EnginePool(String library, Supplier<List<Policy>> live, Consumer<String> onFailure) {
        this.library = library;
        this.live = live;
        this.onFailure = onFailure;
        thread.start();
    }

    @Override
    public void execute(Runnable task) {
        inbox.add(task);
        LockSupport.unpark(thread);
    }

    /** Blocks until an engine has accepted the rules, or throws {@link RulesException}. */
    void prepare(WafPolicy policy, RuleSet rules) {
        Trial trial = new Trial(policy, rules, new CompletableFuture<>());
        execute(() -> {
            if (wanted.hasLoaded(rules)) {
                accept(trial);
            } else {
                trials.add(trial);
            }
        });
        try {
            trial.result()
                    .orTimeout(2 * LOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RulesException rejected
                    ? rejected
                    : RulesException.invalid("the engine could not load the rules: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        }
    }

    private void accept(Trial trial) {
        want(trial.policy(), trial.rules());
        trial.result().complete(true);
    }

    private void want(WafPolicy policy, RuleSet rules) {
        wanted.add(policy, rules, System.nanoTime());
        capacity = wanted.capacity(budget.workers());
    }

    /** Never blocks. */
    void submit(Check check) {
        if (closed || arriving.get() >= MAX_ARRIVING) {
            check.fail(closed ? Verdict.Kind.ENGINE_FAILED : Verdict.Kind.QUEUE_FULL);
            return;
        }
        arriving.incrementAndGet();
        execute(() -> {
            arriving.decrementAndGet();
            if (!wanted.has(check.policy())) {
                want(check.policy(), check.rules());
            }
            queue.add(check);
            assign(System.nanoTime());
            queue.trim(capacity.queue(), capacity.queueBytes(), dropped -> dropped.fail(Verdict.Kind.QUEUE_FULL));
        });
    }

    void revisionChanged() {
        execute(() -> sweep(System.nanoTime()));
    }

    void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!closed) {
            try {
                step();
            } catch (RuntimeException e) {
                LOG.error("The firewall's queue has failed", e);
                LockSupport.parkNanos(SWEEP_NANOS);
            }
        }
        workers.forEach(EngineWorker::close);
        queue.expire(_ -> true, check -> check.fail(Verdict.Kind.ENGINE_FAILED));
        trials.forEach(trial -> trial.result().completeExceptionally(new IOException("the node is stopping")));
    }

    private void step() {
        Runnable task = inbox.poll();
        if (task != null) {
            task.run();
        }
        long now = System.nanoTime();
        if (now - tickedNanos >= TICK_NANOS) {
            tick(now);
        }
        resize();
        assign(now);
        waiting = queue.count();
        ready = (int) workers.stream().filter(worker -> worker.version > 0).count();
        if (!inbox.isEmpty() || closed) {
            return;
        }
        if (waiting > 0 || !workers.stream().allMatch(worker -> worker.isFree(now))) {
            LockSupport.parkNanos(TICK_NANOS);
        } else if (wanted.needsSweep()) {
            LockSupport.parkNanos(SWEEP_NANOS);
        } else {
            LockSupport.park();
        }
    }

    private void tick(long now) {
        tickedNanos = now;
        workers.forEach(worker -> worker.killIfOverdue(now));
        queue.expire(
                check -> check.result().isDone()
                        || now - check.queuedNanos() > check.policy().timeout().toNanos(),
                check -> check.fail(Verdict.Kind.TIMEOUT));
        confinedSince.values().removeIf(since -> now - since > CONFINED_NANOS);
        if (wanted.needsSweep() && now - sweptNanos >= SWEEP_NANOS) {
            sweep(now);
        }
    }

    private void sweep(long now) {
        sweptNanos = now;
        wanted.retain(
                live.get().stream()
                        .filter(WafPolicy.class::isInstance)
                        .map(WafPolicy.class::cast)
                        .flatMap(policy -> policy.places().stream().map(policy::at))
                        .collect(Collectors.toSet()),
                now);
        capacity = wanted.capacity(budget.workers());
    }

    private void resize() {
        int needed = Math.max(capacity.workers(), trials.isEmpty() && queue.count() == 0 ? 0 : 1);
        while (workers.size() < needed) {
            workers.add(new EngineWorker(library, this, onFailure, () -> budget.growthBytes(workers.size())));
        }
        while (workers.size() > needed && !workers.getLast().isBusy()) {
            workers.removeLast().close();
        }
    }

    private void assign(long now) {
        // Trials and confined clients may end a process, so they are kept from the second half.
        for (int i = 0; i < workers.size(); i++) {
            EngineWorker worker = workers.get(i);
            boolean forAll = i < (workers.size() + 1) / 2;
            if (!worker.isFree(now)) {
                continue;
            }
            if (forAll && !trials.isEmpty()) {
                attempt(worker, trials.remove());
            } else if (worker.version != wanted.version()) {
                update(worker);
            } else {
                Check next = queue.poll(client -> forAll || !confinedSince.containsKey(client));
                if (next != null) {
                    check(worker, next, now);
                }
            }
        }
    }

    private void attempt(EngineWorker worker, Trial trial) {
        worker.run(
                LOAD_TIMEOUT,
                engine -> {
                    engine.load(trial.rules());
                    return trial;
                },
                this::accept,
                trial.result()::completeExceptionally);
    }

    private void update(EngineWorker worker) {
        List<RuleSet> sets = wanted.sets();
        long version = wanted.version();
        worker.run(
                LOAD_TIMEOUT,
                engine -> {
                    for (RuleSet set : sets) {
                        try {
                            engine.load(set);
                        } catch (RulesException e) {
                            execute(() -> wanted.markBroken(set, System.nanoTime()));
                            throw e;
                        }
                    }
                    engine.retain(sets);
                    return version;
                },
                loaded -> worker.version = loaded,
                failure -> {
                    if (failure instanceof RulesException) {
                        worker.backOff();
                        onFailure.accept("could not load the rules again: " + failure.getMessage());
                    }
                });
    }

    private void check(EngineWorker worker, Check check, long began) {
        if (wanted.isBroken(check.rules())) {
            check.fail(Verdict.Kind.ENGINE_FAILED);
            return;
        }
        WafPolicy policy = check.policy();
        worker.run(
                policy.timeout(),
                engine -> {
                    Transaction plain = check.transaction().decoded(policy);
                    return plain.request().cut && policy.deniesOversize()
                            ? Verdict.of(Verdict.Kind.TOO_LARGE)
                            : engine.check(check.rules(), !policy.blocks(), plain);
                },
                verdict -> {
                    worker.resetBackoff();
                    if (System.nanoTime() - began > SLOW_NANOS) {
                        confinedSince.put(check.client(), System.nanoTime());
                    }
                    check.result().complete(verdict);
                },
                failure -> {
                    confinedSince.put(check.client(), System.nanoTime());
                    check.fail(failure instanceof TimeoutException ? Verdict.Kind.TIMEOUT : Verdict.Kind.ENGINE_FAILED);
                });
    }
}
