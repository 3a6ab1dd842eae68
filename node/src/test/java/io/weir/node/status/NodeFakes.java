package io.weir.node.status;

import io.weir.config.model.GatewayConfig;
import io.weir.node.admin.FakeNode;
import io.weir.node.backup.BackupModule;
import io.weir.node.backup.BackupService;
import io.weir.node.backup.FakeBackups;
import io.weir.node.cache.FakePurges;
import io.weir.node.cache.PurgeService;
import io.weir.node.invitations.FakeInvitations;
import io.weir.node.invitations.InvitationService;
import io.weir.node.state.ExplainService;
import io.weir.node.state.HostResolver;
import io.weir.node.state.NodeResources;
import io.weir.node.storage.VerificationResource;
import io.weir.protocol.admin.BackupsReport;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.admin.LoadReport;
import io.weir.protocol.admin.WhatIfReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The services of the modules that are part of {@code node}. */
public final class NodeFakes implements FakeNode.Feature {
    @Override
    public void addTo(FakeNode node) {
        node.provide(PurgeService.class, node.provide(FakePurges.class, new FakePurges()));
        node.provide(BackupService.class, node.provide(FakeBackups.class, new FakeBackups()));
        node.provide(BackupModule.Schedules.class, () -> new BackupsReport(List.of()));
        node.provide(InvitationService.class, new FakeInvitations());
        node.provide(ExplainService.class, new NoExplanations());
        node.provide(VerificationResource.Voters.class, _ -> CompletableFuture.completedFuture(true));
        node.provide(
                StatusModule.Sources.class,
                new StatusModule.Sources(
                        () -> CompletableFuture.completedFuture(Map.of()),
                        () -> new NodeResources(0, 1, 3, 100, 2, 100, false),
                        () -> new LoadReport.Log(7, 4096),
                        DiagnosticsTest.resource(node.logCalls, HostResolver.NONE)));
    }

    /** They are tested with real nodes, in ExplainEndToEndTest. */
    private static final class NoExplanations implements ExplainService {
        @Override
        public Map<String, Integer> ports() {
            return Map.of();
        }

        @Override
        public CompletionStage<ExplainReport> explain(ExplainService.Request request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<WhatIfReport> whatIf(GatewayConfig candidate) {
            throw new UnsupportedOperationException();
        }
    }
}
