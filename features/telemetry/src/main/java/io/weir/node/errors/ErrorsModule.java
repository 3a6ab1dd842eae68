package io.weir.node.errors;

import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.state.Snapshots;
import io.weir.node.usage.NameCheck;
import java.io.IOException;
import java.time.Instant;
import java.util.Set;

/** Groups the errors of all nodes. */
public final class ErrorsModule implements NodeModule {
    /** The set of the log with the states of groups. */
    public static final String NOTES = "error-notes";

    private static final ClusterErrors.Query FAILURES = new ClusterErrors.Query(
            Set.of("open", "regressed"),
            Set.of("5xx", "reset"),
            "",
            "",
            "",
            Instant.EPOCH,
            Instant.ofEpochMilli(Long.MAX_VALUE),
            20);

    @Override
    public void start(NodeContext node) throws IOException {
        Snapshots snapshots = node.snapshots();
        ClusterErrors errors = new ClusterErrors(
                node.settings().dataDir().resolve("errors"),
                node.calls(),
                ConditionalEntries.start(node.system(), NOTES),
                node.clock(),
                () -> snapshots.current().revision());
        errors.start();
        node.observers().observe(errors::forLoop);
        node.observers().onClose(errors::close);
        node.provide(ClusterErrors.class, errors);
        node.beforePromotion(errors::catchUp);
    }

    @Override
    public void addWarmUp(WarmUpParts parts) {
        parts.observers().observe(() -> new ErrorCollector("", parts.clock(), () -> 0, _ -> {}));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        ClusterErrors errors = admin.get(ClusterErrors.class);
        admin.add(new ErrorResource(errors, admin.get(NameCheck.class), admin.clock()));
        admin.status()
                .add(
                        "errors",
                        () -> errors.list(FAILURES)
                                .thenApply(report -> ErrorFindings.ofErrors(
                                        report, admin.clock().instant())));
    }
}
