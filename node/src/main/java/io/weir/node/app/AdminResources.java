package io.weir.node.app;

import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.alerts.AlertResource;
import io.weir.node.alerts.ClusterAlerts;
import io.weir.node.audit.AuditResource;
import io.weir.node.auth.KeysResource;
import io.weir.node.auth.revocation.RevocationResource;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.backup.BackupResource;
import io.weir.node.backup.BackupService;
import io.weir.node.cache.CacheResource;
import io.weir.node.cache.PurgeService;
import io.weir.node.certificates.CertificateResource;
import io.weir.node.certificates.CertificateService;
import io.weir.node.cluster.NodeCalls;
import io.weir.node.concurrency.ConcurrencyResource;
import io.weir.node.concurrency.HoldService;
import io.weir.node.configuration.ConfigChanges;
import io.weir.node.configuration.ConfigResource;
import io.weir.node.configuration.RouteResource;
import io.weir.node.consumers.ConsumerResource;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.discovery.RegistrationResource;
import io.weir.node.discovery.RegistrationService;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.errors.ErrorResource;
import io.weir.node.explain.ExplainResource;
import io.weir.node.health.HealthService;
import io.weir.node.health.UpstreamResource;
import io.weir.node.limits.ConsumerLimitsResource;
import io.weir.node.limits.LimitQuery;
import io.weir.node.limits.LimitResource;
import io.weir.node.maintenance.MaintenanceResource;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.rollouts.RolloutResource;
import io.weir.node.sessions.SessionResource;
import io.weir.node.sessions.SessionService.SessionQuery;
import io.weir.node.state.ExplainService;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.MaintenanceService;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RecentRequests;
import io.weir.node.status.ClusterResource;
import io.weir.node.status.DiagnosticsResource;
import io.weir.node.status.LoadResource;
import io.weir.node.status.NodeFigures;
import io.weir.node.status.StatusResource;
import io.weir.node.telemetry.LogResource;
import io.weir.node.tokens.TokenResource;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.NameCheck;
import io.weir.node.usage.UsageResource;
import io.weir.node.versions.TrafficService;
import io.weir.node.versions.VersionResource;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** The admin resources of all features, each with the services that it uses. */
public record AdminResources(
        Supplier<FormerRoutes> formerRoutes,
        NodeCalls calls,
        HealthService health,
        SessionQuery sessions,
        LimitQuery limits,
        RevocationService revocations,
        PurgeService purges,
        CertificateService certificates,
        TrafficService traffic,
        ClusterUsage usage,
        ClusterErrors errors,
        ClusterAlerts alerts,
        MaintenanceService maintenance,
        HoldService holds,
        RegistrationService registrations,
        ClusterRollouts rollouts,
        RecentRequests recent,
        ExplainService explainer,
        Supplier<CompletionStage<Map<String, NodeFigures>>> resources,
        DiagnosticsResource diagnostics,
        Supplier<NodeResources> held,
        BackupService backups,
        ConsumerStore consumers)
        implements AdminExtension {

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        InstantSource clock = InstantSource.system();
        ConfigService config = ports.config();
        StoredConsumers stored = consumers.consumers();
        NameCheck names = new NameCheck(config, usage, stored);
        ConfigResource configuration = new ConfigResource(
                system,
                config,
                new ConfigChanges.Services(ports.cluster(), usage, certificates, revocations, consumers),
                blocking);
        List<AdminExtension> all = List.of(
                configuration,
                new RouteResource(config),
                new ClusterResource(ports, health),
                new VersionResource(config, traffic, usage, clock),
                new ConsumerResource(system, consumers, config, blocking),
                new KeysResource(config, revocations, usage, stored, clock),
                new LoadResource(calls, recent, held),
                new UpstreamResource(config, health),
                new MaintenanceResource(config, maintenance),
                new ConcurrencyResource(config, holds, calls, clock),
                new LimitResource(config, limits, stored),
                new ConsumerLimitsResource(limits, usage, stored),
                new SessionResource(config, sessions),
                new RevocationResource(system, config, revocations, names, stored),
                new CacheResource(purges, blocking),
                new TokenResource(system, ports.tokens(), ports.cluster()),
                new AuditResource(ports.audit()),
                new BackupResource(system, backups, usage, calls, blocking),
                new CertificateResource(system, certificates, config),
                new ErrorResource(errors, names, clock),
                new AlertResource(alerts),
                new StatusResource(
                        usage,
                        errors,
                        alerts,
                        health,
                        certificates,
                        resources,
                        rollouts::report,
                        holds,
                        formerRoutes,
                        clock),
                diagnostics,
                new UsageResource(usage, names, clock),
                new LogResource(calls, recent, names, blocking),
                new RegistrationResource(registrations, clock),
                new RolloutResource(rollouts, config, configuration),
                new ExplainResource(explainer, configuration));
        all.forEach(resource -> resource.register(routes, ports, system));
    }
}
