package io.weir.node.backup;

import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.auth.decide.CredentialRequirement.State;
import io.weir.node.testkit.Secret;
import io.weir.protocol.admin.RestoreReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Has one drained endpoint, and records what is restored. */
public final class FakeBackups implements BackupService {
    public static final Map<String, Map<String, String>> SETS = Map.of("drains", Map.of("orders/a:1", "true"));

    public final List<Backup> restored = new CopyOnWriteArrayList<>();
    public final AtomicInteger pauses = new AtomicInteger();

    @Override
    public Optional<String> generatedSecret() {
        return Optional.of(Secret.text(1));
    }

    @Override
    public void pauseSchedules() {
        pauses.incrementAndGet();
    }

    @Override
    public CompletionStage<State> fix() {
        return CompletableFuture.completedFuture(new Fixed(7, SETS, List.of()));
    }

    private record Fixed(long index, Map<String, Map<String, String>> sets, List<String> tables) implements State {
        @Override
        public byte[] content(String sha256, int size) {
            throw new IllegalStateException("this state has no bundled files");
        }

        @Override
        public TablePage page(String table, byte[] from) {
            throw new UnsupportedOperationException("there are no tables");
        }

        @Override
        public void close() {}
    }

    @Override
    public RestoreReport restore(
            Backup backup, AdminCaller caller, AcceptedNames accepted, boolean dryRun, Optional<String> approved) {
        restored.add(backup);
        return new RestoreReport(
                1, dryRun, List.of(), List.of(), "", List.of(), List.of(), List.of(), List.of(), List.of());
    }

    @Override
    public RestoreReport.Rows restore(TablePage page, AcceptedNames accepted, boolean dryRun) {
        return RestoreReport.Rows.NONE;
    }
}
