package io.weir.node.alerts;

import io.weir.config.model.Alert;
import io.weir.node.alerts.AlertRegister.Candidate;
import io.weir.node.alerts.AlertRegister.View;
import io.weir.node.alerts.AlertSignals.Reading;
import io.weir.node.alerts.AlertState.Delivery;
import io.weir.node.alerts.AlertState.Notice;
import io.weir.node.cluster.Election;
import io.weir.node.cluster.NodeCalls;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.Worker;
import io.weir.protocol.admin.AlertsReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evaluates the rules while this node decides. Each attempt to notify is stored on a majority before it begins, and its result afterwards, so that the next deciding node continues where this one stopped. */
public final class ClusterAlerts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAlerts.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The register is also read when the members or the rules change, and before each write. */
    private static final Duration READ_AGAIN = Duration.ofSeconds(30);

    /** A new node has not probed its endpoints yet, so it resolves nothing that fired before its start. */
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(12);

    /** Of the nodes with the latest configuration and its secrets, the one that has run longest decides: it has the most complete figures. */
    private static final Comparator<Candidate> RANK = Comparator.comparingLong(
                    (Candidate candidate) -> -candidate.revision())
            .thenComparing(candidate -> !candidate.hasSecrets())
            .thenComparingLong(Candidate::startedMillis)
            .thenComparing(Candidate::node);

    /** @param revision 0 while this node is not ready or is isolated */
    public record Rules(long revision, boolean hasSecrets, List<Alert> alerts) {}

    private final Worker worker = new Worker("weir-alerts");
    private final String self;
    private final Supplier<Rules> rules;
    private final Function<Alert, Reading> signals;
    private final AlertSender sender;
    private final InstantSource clock;
    private final long startedMillis;
    private final Election<Candidate> election;
    private final AlertRegister register;
    private final Map<String, String> values = new ConcurrentHashMap<>();

    /** Attempts whose results are not stored yet, by id. */
    private final Map<String, CompletableFuture<String>> attempts = new ConcurrentHashMap<>();

    private volatile boolean leaving;

    private final NodeCalls calls;
    private final OnDemandTask timer = new OnDemandTask("alerts", INTERVAL, worker.scheduler(), this::evaluate);

    /** What the last complete read of the register was based on. Confined to the worker, like {@link #decides}. */
    private Optional<Election.Term> term = Optional.empty();

    private boolean decides;
    private volatile boolean started;

    /** Replies to other nodes at once; periodic work begins with {@link #start}. */
    public ClusterAlerts(
            Path file,
            NodeCalls calls,
            Supplier<Rules> rules,
            Function<Alert, Reading> signals,
            AlertSender sender,
            InstantSource clock) {
        this.rules = rules;
        this.signals = signals;
        this.sender = sender;
        this.clock = clock;
        this.calls = calls;
        self = calls.self();
        startedMillis = clock.millis();
        election = new Election<>(calls, candidate -> candidate.revision() > 0, RANK);
        register = new AlertRegister(file, calls, election, this::candidate);
    }

    private Candidate candidate() {
        Rules live = rules.get();
        return new Candidate(self, leaving ? 0 : live.revision(), live.hasSecrets(), startedMillis, Map.copyOf(values));
    }

    /** Returns what to call after each change of the rules. Edge nodes evaluate nothing. */
    public Runnable start() {
        if (!calls.isCore()) {
            return () -> {};
        }
        started = true;
        calls.onChange(timer::wake);
        return timer::wake;
    }

    /** One evaluation, with the results of its attempts stored. */
    CompletionStage<Void> round() {
        return CompletableFuture.runAsync(this::evaluate, worker.executor())
                .thenCompose(done -> CompletableFuture.allOf(attempts.values().toArray(CompletableFuture<?>[]::new)))
                .thenRunAsync(this::storeResults, worker.executor());
    }

    /** Stops deciding and finishes the running attempts. */
    public CompletionStage<Void> handOver() {
        leaving = true;
        return round();
    }

    /** Returns whether it has to run again after the interval. */
    private boolean evaluate() {
        storeResults();
        Rules live = rules.get();
        if (leaving || !calls.isCore() || (live.alerts().isEmpty() && register.isEmpty())) {
            return !attempts.isEmpty();
        }
        Election.Term now = election.term(live, clock, READ_AGAIN);
        if (!term.equals(Optional.of(now)) || decides && !decide(register.ledger(), live.alerts(), false)) {
            View view = register.read().toCompletableFuture().join();
            Election.Result<Candidate> result = view.election();
            term = result.complete() && result.majority() ? Optional.of(now) : Optional.empty();
            decides = result.winner()
                    .filter(decider -> decider.node().equals(self))
                    .isPresent();
            if (decides) {
                decide(view.ledger(), live.alerts(), true);
            } else {
                values.clear();
            }
        }
        if (started) {
            timer.wakeAfter(READ_AGAIN);
        }
        return decides || term.isEmpty() || !attempts.isEmpty();
    }

    /**
     * Returns whether the ledger stays as it is.
     *
     * @param writes the ledger has just been read from a majority
     */
    private boolean decide(AlertRegister.Ledger ledger, List<Alert> alerts, boolean writes) {
        Map<Alert, AlertState> observed = new LinkedHashMap<>();
        alerts.forEach(rule -> observed.put(
                rule,
                observe(rule, ledger.rules().getOrDefault(rule.name(), AlertState.initial(clock.millis())))
                        .withReceiversOf(rule)));
        long now = clock.millis();
        Map<String, AlertState> next = new HashMap<>();
        Map<Notice, Alert> claimed = new LinkedHashMap<>();
        observed.forEach((rule, state) -> {
            List<Notice> due = state.due(now).stream()
                    .filter(notice -> !attempts.containsKey(notice.id()))
                    .toList();
            due.forEach(notice -> claimed.put(notice, rule));
            next.put(rule.name(), state.claimed(due, now));
        });
        values.keySet().retainAll(next.keySet());
        boolean unchanged = next.equals(ledger.rules());
        if (!unchanged
                && writes
                && register.write(ledger, next).toCompletableFuture().join()) {
            claimed.forEach(this::send);
        }
        return unchanged;
    }

    private AlertState observe(Alert rule, AlertState state) {
        try {
            Reading reading = signals.apply(rule);
            values.put(rule.name(), reading.text());
            long now = clock.millis();
            boolean early = state.level() == AlertState.Level.FIRING
                    && state.since() < startedMillis
                    && now - startedMillis < WARM_UP.toMillis();
            return early ? state : state.observe(rule, reading, now);
        } catch (CompletionException e) {
            values.put(rule.name(), "the figures cannot be read");
            return state;
        }
    }

    private void send(Notice notice, Alert rule) {
        CompletionStage<String> attempt = sender.send(rule, notice, AlertState.CLAIM.dividedBy(2));
        attempts.put(notice.id(), attempt.toCompletableFuture());
        attempt.thenAcceptAsync(
                failure -> {
                    if (failure.isEmpty()) {
                        LOG.info(
                                "alert {} is {} ({}): {} sent",
                                rule.name(),
                                notice.event(),
                                notice.value(),
                                notice.kind());
                    } else {
                        LOG.warn(
                                "alert {} is {}, but its {} failed: {}",
                                rule.name(),
                                notice.event(),
                                notice.kind(),
                                failure);
                    }
                    storeResults();
                },
                worker.executor());
    }

    /** Also runs when another node has begun to decide. */
    private void storeResults() {
        Map<String, String> results = new HashMap<>();
        attempts.forEach((id, attempt) -> {
            if (attempt.isDone()) {
                results.put(id, attempt.join());
            }
        });
        if (results.isEmpty()) {
            return;
        }
        View view = register.read().toCompletableFuture().join();
        Map<String, AlertState> next = new HashMap<>(view.ledger().rules());
        next.replaceAll((name, state) -> state.finished(results, clock.millis()));
        if (view.election().majority()
                && register.write(view.ledger(), next).toCompletableFuture().join()) {
            attempts.keySet().removeAll(results.keySet());
        }
    }

    public CompletionStage<AlertsReport> report() {
        return register.read().thenApply(view -> {
            Optional<Candidate> decider = view.election().winner();
            Map<String, String> measured = decider.map(Candidate::values).orElse(Map.of());
            return new AlertsReport(
                    rules.get().alerts().stream()
                            .map(rule -> view.ledger()
                                    .rules()
                                    .getOrDefault(rule.name(), AlertState.initial(0))
                                    .report(rule, measured.getOrDefault(rule.name(), "")))
                            .toList(),
                    decider.map(Candidate::node).orElse(""));
        });
    }

    /** Sends a test message from this node to each receiver. Empty for an unknown rule. */
    public CompletionStage<Optional<AlertsReport.Test>> test(String name, String by) {
        return rules.get().alerts().stream()
                .filter(rule -> rule.name().equals(name))
                .findFirst()
                .map(rule -> testReceivers(rule, by).thenApply(Optional::of))
                .orElse(CompletableFuture.completedFuture(Optional.empty()));
    }

    private CompletionStage<AlertsReport.Test> testReceivers(Alert rule, String by) {
        List<CompletableFuture<Delivery>> sent = IntStream.range(0, rule.to().size())
                .mapToObj(i -> new Notice(
                        UUID.randomUUID().toString(),
                        clock.millis(),
                        "test",
                        "a test by " + by,
                        i,
                        rule.to().get(i).kind()))
                .map(notice -> sender.send(rule, notice, TEST_TIMEOUT)
                        .thenApply(failure -> new Delivery(
                                notice,
                                failure.isEmpty() ? AlertState.Status.SENT : AlertState.Status.FAILED,
                                1,
                                0,
                                failure)))
                .toList();
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> new AlertsReport.Test(
                        rule.name(),
                        sent.stream().map(each -> each.join().report()).toList()));
    }

    @Override
    public void close() {
        worker.stop();
        register.close();
    }
}
