package io.weir.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.log.Command;
import io.weir.node.log.History;
import io.weir.node.log.LogClient;
import io.weir.node.log.Position;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.log.TableDisk;
import io.weir.node.log.Upcoming;
import io.weir.node.support.NodeClock;
import io.weir.node.support.UnreadableTableException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The table of the consumers has one row here. */
final class RevisionGateTest {
    private static final String HASH = "hash";
    private static final String BANS = "bans";

    private final Map<String, String> inForce = new HashMap<>();
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<Runnable> deadlines = new ArrayList<>();
    private final RevisionGate gate = new RevisionGate(new Source(), clock(), loop::add);
    private final LogClient.Listener bans = gate.guard(
            BANS,
            texts -> texts.forEach((id, text) -> inForce.compute(id, (_, _) -> text.isEmpty() ? null : text)),
            "ended"::equals);

    private History history = new History("cluster", 0);
    private long index;
    private long logged;
    private String row = "";
    private int fixes;
    private int open;

    @BeforeEach
    void runFirstRevision() {
        log(1);
        activate(1);
        store("old");
        bans.changed(Map.of("old", "text"));
    }

    @Test
    void withoutAPendingRevisionAllAppliesAtOnceAndNothingIsKept() {
        store("new");
        bans.changed(Map.of("old", ""));
        assertThat(visible()).isEqualTo("new");
        assertThat(inForce).isEmpty();
        assertThat(confirms()).containsExactly(true);
        assertThat(fixes).isZero();
        assertThat(deadlines).isEmpty();
        assertThat(loop).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStartingNodeConfirmsOnlyWhatItsFirstRevisionWillShow(boolean isLift) {
        RevisionGate starting = new RevisionGate(new Source(), clock(), loop::add);
        LogClient.Listener revocations = starting.guard(BANS, _ -> {}, "ended"::equals);
        List<Long> confirmed = new ArrayList<>();
        for (long revision = 1; revision <= 2; revision++) {
            long after = revision;
            starting.before(new Next(new Position(history, ++index), revision, !isLift));
            starting.choosesAtLeast(1, HASH);
            if (isLift) {
                revocations.changed(Map.of("key-" + revision, "text"));
                revocations.changed(Map.of("key-" + revision, ""));
            }
            starting.whenVisible(() -> confirmed.add(after));
        }
        starting.activated(1, HASH);
        drain();
        assertThat(confirmed).containsExactly(1L);

        starting.activated(2, HASH);
        drain();
        assertThat(confirmed).containsExactly(1L, 2L);
    }

    @Test
    void aRevisionAloneKeepsNoTableAndDelaysNoConfirmation() {
        log(2);
        assertThat(gate.isCurrent()).isFalse();
        assertThat(confirms()).containsExactly(true);
        activate(2);
        assertThat(gate.isCurrent()).isTrue();
        assertThat(fixes).isZero();
        assertThat(deadlines).isEmpty();
    }

    @Test
    void consumersAndLiftsWaitForTheirRevisionAndRestrictionsDoNot() {
        log(2);
        store("new");
        store("newer");
        bans.changed(Map.of("old", "", "new", "text"));
        List<Boolean> confirmed = confirms();
        long version = gate.version();
        assertThat(visible()).isEqualTo("old");
        assertThat(inForce).containsOnlyKeys("old", "new");
        assertThat(confirmed).isEmpty();

        activate(2);
        assertThat(visible()).isEqualTo("newer");
        assertThat(gate.version()).isGreaterThan(version);
        assertThat(inForce).containsOnlyKeys("new");
        assertThat(confirmed).containsExactly(true);
        assertThat(fixes).isOne();
        assertThat(open).isZero();
    }

    @Test
    void eachRevisionBringsItsOwnConsumersAndLifts() {
        bans.changed(Map.of("other", "text"));
        log(2);
        store("of 2");
        bans.changed(Map.of("old", ""));
        log(3);
        store("of 3");
        bans.changed(Map.of("other", ""));

        activate(2);
        assertThat(visible()).isEqualTo("of 2");
        assertThat(inForce).containsOnlyKeys("other");
        activate(3);
        assertThat(visible()).isEqualTo("of 3");
        assertThat(inForce).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletionRejectsCredentialsWhenItsRevisionIsOverdue(boolean fails) {
        log(2);
        gate.keepsConfiguredConsumers(2, HASH);
        store("");
        bans.changed(Map.of("old", ""));
        List<Boolean> confirmed = confirms();
        long version = gate.version();
        assertThat(gate.rejectsCredentials()).isFalse();

        if (fails) {
            gate.failed(2, HASH);
        } else {
            List.copyOf(deadlines).forEach(Runnable::run);
        }
        drain();
        assertThat(gate.rejectsCredentials()).isTrue();
        assertThatThrownBy(this::visible).isInstanceOf(UnreadableTableException.class);
        assertThat(gate.version()).isGreaterThan(version);
        assertThat(open).isZero();
        assertThat(inForce).containsOnlyKeys("old");
        assertThat(confirmed).isEmpty();

        log(3);
        assertThat(gate.rejectsCredentials()).isTrue();
        activate(3);
        assertThat(gate.rejectsCredentials()).isFalse();
        assertThat(visible()).isEmpty();
        assertThat(confirmed).containsExactly(true);
    }

    @Test
    void aFailedRevisionRejectsNothingUntilAConsumerChanges() {
        log(2);
        gate.keepsConfiguredConsumers(2, HASH);
        gate.failed(2, HASH);
        assertThat(visible()).isEqualTo("old");
        store("");
        assertThat(gate.rejectsCredentials()).isTrue();
        assertThat(fixes).isZero();
    }

    @Test
    void aFailedRevisionThatMayDeleteAConfiguredKeyRejectsCredentials() {
        log(2);
        gate.failed(2, HASH);
        assertThat(gate.rejectsCredentials()).isTrue();
        log(3);
        gate.keepsConfiguredConsumers(3, HASH);
        assertThat(gate.rejectsCredentials()).isFalse();
    }

    @Test
    void aLaterRevisionDoesNotExtendTheWait() {
        log(2);
        store("");
        Runnable first = deadlines.getFirst();
        log(3);
        gate.keepsConfiguredConsumers(3, HASH);
        first.run();
        assertThat(gate.rejectsCredentials()).isTrue();
    }

    @Test
    void aNodeThatIsFarBehindKeepsFewTables() {
        for (int number = 2; number < 20; number++) {
            log(number);
            store("of " + number);
        }
        assertThat(open).isEqualTo(4);
        assertThat(visible()).isEqualTo("old");
        activate(10);
        assertThat(gate.rejectsCredentials()).isTrue();
        activate(18);
        assertThat(visible()).isEqualTo("of 18");
    }

    @Test
    void aVoterThatRepeatsEarlierEntriesChangesNothing() {
        log(2);
        activate(2);
        log(3);
        store("new");
        gate.before(new Next(new Position(history, 2), 1, true));
        gate.before(new Next(new Position(history, 3), 2, false));
        assertThat(visible()).isEqualTo("old");
        assertThat(fixes).isOne();
    }

    @Test
    void aClusterThatIsFormedAnewMayReturnToAnEarlierRevision() {
        log(2);
        activate(2);
        log(3);
        store("lost");
        history = new History("cluster", 1);
        index = 0;
        log(1);
        store("restored");
        assertThat(visible()).isEqualTo("old");
        activate(1);
        assertThat(visible()).isEqualTo("restored");
        assertThat(open).isZero();
    }

    @Test
    void aRevisionThatLeavesTheLogIsNoLongerAwaited() {
        log(2);
        store("lost");
        log(1);
        store("restored");
        assertThat(visible()).isEqualTo("restored");
        assertThat(deadlines).isEmpty();
    }

    @Test
    void aRequestThatHasAReleasedTableReadsTheNextOne() {
        log(2);
        store("new");
        Table held = gate.consumers();
        activate(2);
        assertThat(held.get(Row.NONE)).asString(UTF_8).isEqualTo("new");
    }

    @Test
    void anEntryThatHasEndedIsALiftUnlessItIsNew() {
        log(2);
        bans.changed(Map.of("old", "ended", "new", "ended"));
        assertThat(inForce).isEqualTo(Map.of("old", "text", "new", "ended"));
        assertThat(confirms()).isEmpty();
    }

    @Test
    void aRestrictionThatReturnsCancelsItsLift() {
        log(2);
        bans.changed(Map.of("old", ""));
        bans.changed(Map.of("old", "again"));
        activate(2);
        assertThat(inForce).isEqualTo(Map.of("old", "again"));
    }

    @Test
    void onlyConsumersAndLiftsMayBeDeferred() {
        Rows consumer = Rows.of(RevisionGate.TABLE, Rows.Op.PUT, List.of());
        assertThat(gate.mayDefer(Command.of(BANS, Map.of("id", "text")))).isFalse();
        assertThat(gate.mayDefer(Command.of("tokens", Map.of("id", "")))).isFalse();
        assertThat(gate.mayDefer(Command.of(BANS, Map.of("id", "")))).isTrue();
        assertThat(gate.mayDefer(Command.of(BANS, Map.of("id", "ended")))).isTrue();
        assertThat(gate.mayDefer(Command.of(BANS, Map.of("id", "text")).plus(List.of(consumer))))
                .isTrue();
    }

    private void log(long revision) {
        logged = revision;
        gate.before(new Next(new Position(history, ++index), logged, false));
    }

    private void store(String next) {
        gate.before(new Next(new Position(history, ++index), logged, true));
        row = next;
    }

    private void activate(long revision) {
        gate.activated(revision, HASH);
        drain();
    }

    private void drain() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    private String visible() {
        return new String(gate.consumers().get(Row.NONE), UTF_8);
    }

    private List<Boolean> confirms() {
        List<Boolean> confirmed = new ArrayList<>();
        gate.whenVisible(() -> confirmed.add(true));
        return confirmed;
    }

    /** It has only deadlines, which the test runs. */
    private NodeClock clock() {
        return (NodeClock) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {NodeClock.class}, (_, _, arguments) -> {
                    assertThat(arguments[0]).isEqualTo(Duration.ofSeconds(60));
                    Runnable task = (Runnable) arguments[1];
                    deadlines.add(task);
                    return (Runnable) () -> deadlines.remove(task);
                });
    }

    private record Next(Position position, long revision, boolean hasRows) implements Upcoming {
        @Override
        public String text(String set, String id) {
            return RevisionGate.key(revision, HASH);
        }

        @Override
        public boolean changes(String table) {
            return hasRows;
        }
    }

    private final class Source implements RevisionGate.Source {
        @Override
        public Table latest() {
            return new OneRow(() -> row);
        }

        @Override
        public TableDisk.Fixed fix() {
            fixes++;
            open++;
            String now = row;
            return new OneRow(() -> now);
        }
    }

    private final class OneRow implements TableDisk.Fixed {
        private final Supplier<String> value;
        private boolean closed;

        OneRow(Supplier<String> value) {
            this.value = value;
        }

        @Override
        public byte[] get(byte[] key) {
            assertThat(closed).isFalse();
            return value.get().getBytes(UTF_8);
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            return List.of(new Row(from, get(from)));
        }

        @Override
        public void close() {
            closed = true;
            open--;
        }
    }
}
