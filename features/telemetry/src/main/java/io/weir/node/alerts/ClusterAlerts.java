package io.weir.node.alerts;

import io.weir.config.model.Alert;
import io.weir.node.alerts.AlertSignals.Reading;
import io.weir.node.alerts.AlertState.Delivery;
import io.weir.node.alerts.AlertState.Notice;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.Election;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.RecordTexts;
import io.weir.node.support.Worker;
import io.weir.protocol.admin.AlertsReport;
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

/** Evaluates the rules while this node decides. Each attempt to notify is stored in the log before it begins, and its result afterwards, so that the next deciding node continues where this one stopped. */
public final class ClusterAlerts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAlerts.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The election is also repeated when the members or the rules change, and before each write. */
    private static final Duration READ_AGAIN = Duration.ofSeconds(30);

    /** A new node has not probed its endpoints yet, so it resolves nothing that fired before its start. */
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** The request is ignored. Its type and the name of the topic are what release 0.7.0 expects. */
    private static final NodeCalls.Topic<Long, Reply> ELECT =
            new NodeCalls.Topic<>("alerts-read", Long.class, Reply.class);

    /** Of the nodes with the latest configuration and its secrets, the one that has run longest decides: it has the most complete figures. */
    private static final Comparator<Candidate> RANK = Comparator.comparingLong(
                    (Candidate candidate) -> -candidate.revision())
            .thenComparing(candidate -> !candidate.hasSecrets())
            .thenComparingLong(Candidate::startedMillis)
            .thenComparing(Candidate::node);

    /** @param revision 0 while this node is not ready or is isolated */
    public record Rules(long revision, boolean hasSecrets, List<Alert> alerts) {}

    /**
     * @param revision of the node's configuration; 0 if the node must not decide
     * @param values its last measurements, by rule */
    record Candidate(String node, long revision, boolean hasSecrets, long startedMillis, Map<String, String> values) {}

    record Reply(Candidate candidate) {}

    private final Worker worker = new Worker("weir-alerts");
    private final String self;
    private final Supplier<Rules> rules;
    private final Function<Alert, Reading> signals;
    private final AlertSender sender;
    private final InstantSource clock;
    private final long startedMillis;
    private final Election<Candidate> election;
    /** An {@link AlertState} for each rule, by its name. */
    private final ConditionalEntries states;

    private final Map<String, String> values = new ConcurrentHashMap<>();

    /** Attempts whose results are not stored yet, by id. */
    private final Map<String, CompletableFuture<String>> attempts = new ConcurrentHashMap<>();

    private volatile boolean leaving;

    private final NodeCalls calls;
    private final OnDemandTask timer;

    /** What the last complete election was based on. Confined to the worker, like {@link #decides}. */
    private Optional<Election.Term> term = Optional.empty();

    private boolean decides;

    /** By rule: the receivers that the stored notices refer to, while this node decides. Confined to the worker. */
    private final Map<String, List<Alert.Receiver>> receivers = new HashMap<>();

    private volatile boolean started;

    /** Replies to other nodes at once; periodic work begins with {@link #start}. */
    public ClusterAlerts(
            ConditionalEntries states,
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
        timer = new OnDemandTask("alerts", INTERVAL, worker.scheduler(calls.timers()), this::evaluate);
        self = calls.self();
        startedMillis = clock.millis();
        election = new Election<>(calls, candidate -> candidate.revision() > 0, RANK);
        this.states = states;
        calls.serve(ELECT, _ -> CompletableFuture.completedFuture(new Reply(candidate())));
    }

    private Candidate candidate() {
        Rules live = rules.get();
        return new Candidate(self, leaving ? 0 : live.revision(), live.hasSecrets(), startedMillis, Map.copyOf(values));
    }

    /** Returns what to call after each change of the rules. Edge nodes evaluate nothing. */
    public Runnable start() {
        Runnable wake = () -> {
            if (calls.isCore()) {
                started = true;
                timer.wake();
            }
        };
        calls.onChange(wake);
        return wake;
    }

    /** One evaluation, with the results of its attempts stored. */
    CompletionStage<Void> round() {
        return CompletableFuture.runAsync(this::evaluate, worker.executor())
                .thenCompose(_ -> CompletableFuture.allOf(attempts.values().toArray(CompletableFuture<?>[]::new)))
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
        if (leaving
                || !calls.isCore()
                || (live.alerts().isEmpty() && states.local().isEmpty())) {
            return !attempts.isEmpty();
        }
        Election.Term now = election.term(live, clock, READ_AGAIN);
        if (!term.equals(Optional.of(now)) || decides && !decide(live.alerts(), false)) {
            Election.Result<Candidate> result = elect().toCompletableFuture().join();
            term = result.complete() && result.majority() ? Optional.of(now) : Optional.empty();
            decides = result.winner()
                    .filter(decider -> decider.node().equals(self))
                    .isPresent();
            if (decides) {
                decide(live.alerts(), true);
            } else {
                values.clear();
                receivers.clear();
            }
        }
        if (started) {
            timer.wakeAfter(READ_AGAIN);
        }
        return decides || term.isEmpty() || !attempts.isEmpty();
    }

    /** Also brings this node's copy of the states up to date. Nobody wins if that fails. */
    private CompletionStage<Election.Result<Candidate>> elect() {
        return calls.gather(calls.cores(), node -> calls.call(node, ELECT, Long.MAX_VALUE, CALL_TIMEOUT))
                .thenCombine(
                        states.catchUp(),
                        (replies, _) -> election.count(
                                replies.byNode().values().stream()
                                        .map(Reply::candidate)
                                        .toList(),
                                replies.missing().size()))
                .exceptionally(_ -> new Election.Result<>(false, false, Optional.empty()));
    }

    private static Map<String, AlertState> decode(Map<String, String> texts) {
        Map<String, AlertState> all = new HashMap<>();
        texts.forEach((name, text) -> all.put(name, RecordTexts.decode(text, AlertState.class)));
        return all;
    }

    /** Whether the states are stored. They are not if another node has changed one of them since {@code before}. Blocks. */
    private boolean store(Map<String, String> before, Map<String, AlertState> next) {
        Map<String, AlertState> known = decode(before);
        Map<String, String> changes = new HashMap<>();
        known.keySet().stream().filter(name -> !next.containsKey(name)).forEach(name -> changes.put(name, ""));
        next.forEach((name, state) -> {
            if (!state.equals(known.get(name))) {
                changes.put(name, RecordTexts.encode(state));
            }
        });
        return changes.isEmpty()
                || states.replace(before, changes)
                        .exceptionally(_ -> false)
                        .toCompletableFuture()
                        .join();
    }

    /**
     * Returns whether the states stay as they are.
     *
     * @param writes this node has just been elected
     */
    private boolean decide(List<Alert> alerts, boolean writes) {
        Map<String, String> before = states.local();
        Map<String, AlertState> known = decode(before);
        Map<Alert, AlertState> observed = new LinkedHashMap<>();
        alerts.forEach(rule -> observed.put(
                rule,
                observe(rule, known.getOrDefault(rule.name(), AlertState.initial(clock.millis())))
                        .withReceiversOf(rule, receivers.getOrDefault(rule.name(), List.of()))));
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
        boolean unchanged = next.equals(known);
        if (unchanged || writes && store(before, next)) {
            receivers.clear();
            alerts.forEach(rule -> receivers.put(rule.name(), rule.to()));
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
        } catch (CompletionException _) {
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
        if (results.isEmpty()
                || !states.catchUp()
                        .handle((_, failure) -> failure == null)
                        .toCompletableFuture()
                        .join()) {
            return;
        }
        Map<String, String> before = states.local();
        Map<String, AlertState> next = decode(before);
        next.replaceAll((_, state) -> state.finished(results, clock.millis()));
        if (store(before, next)) {
            attempts.keySet().removeAll(results.keySet());
        }
    }

    public CompletionStage<AlertsReport> report() {
        return elect().thenApply(result -> {
            Map<String, AlertState> known = decode(states.local());
            Optional<Candidate> decider = result.winner();
            Map<String, String> measured = decider.map(Candidate::values).orElse(Map.of());
            return new AlertsReport(
                    rules.get().alerts().stream()
                            .map(rule -> known.getOrDefault(rule.name(), AlertState.initial(0))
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
                .thenApply(_ -> new AlertsReport.Test(
                        rule.name(),
                        sent.stream().map(each -> each.join().report()).toList()));
    }

    @Override
    public void close() {
        worker.stop();
    }
}
