package io.weir.node.app;

import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.NodeModule;
import io.weir.node.alerts.AlertResource;
import io.weir.node.alerts.ClusterAlerts;
import io.weir.node.audit.AuditResource;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.backup.BackupResource;
import io.weir.node.backup.BackupService;
import io.weir.node.budget.Budgets;
import io.weir.node.cache.CacheResource;
import io.weir.node.cache.PurgeService;
import io.weir.node.certificates.CertificateResource;
import io.weir.node.certificates.CertificateService;
import io.weir.node.concurrency.HoldService;
import io.weir.node.configuration.AccessResource;
import io.weir.node.configuration.ConfigChanges;
import io.weir.node.configuration.ConfigResource;
import io.weir.node.configuration.InheritedState;
import io.weir.node.configuration.RouteResource;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerResource;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.discovery.RegistrationResource;
import io.weir.node.discovery.RegistrationService;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.errors.ErrorResource;
import io.weir.node.events.EventReports;
import io.weir.node.events.EventResource;
import io.weir.node.explain.ExplainResource;
import io.weir.node.health.HealthService;
import io.weir.node.health.UpstreamResource;
import io.weir.node.portal.SignUpResource;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.rollouts.RolloutResource;
import io.weir.node.sessions.SessionResource;
import io.weir.node.sessions.SessionService.SessionQuery;
import io.weir.node.state.ExplainService;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeResources;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.Snapshots;
import io.weir.node.status.ClusterResource;
import io.weir.node.status.DiagnosticsResource;
import io.weir.node.status.LoadResource;
import io.weir.node.status.NodeFigures;
import io.weir.node.status.StatusResource;
import io.weir.node.storage.ClusterStorage;
import io.weir.node.storage.VerificationResource;
import io.weir.node.telemetry.LogResource;
import io.weir.node.tokens.TokenResource;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.NameCheck;
import io.weir.node.usage.SpendReports;
import io.weir.node.usage.SpendResource;
import io.weir.node.usage.UsageResource;
import io.weir.node.versions.TrafficService;
import io.weir.node.versions.VersionResource;
import io.weir.protocol.admin.BackupsReport;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** The admin resources of all features. Those of policies come from their modules. */
public record AdminResources(
        NodeServices services,
        Supplier<FormerRoutes> formerRoutes,
        HealthService health,
        SessionQuery sessions,
        PurgeService purges,
        CertificateService certificates,
        TrafficService traffic,
        ClusterErrors errors,
        ClusterAlerts alerts,
        RegistrationService registrations,
        ClusterRollouts rollouts,
        RecentRequests recent,
        ExplainService explainer,
        Supplier<CompletionStage<Map<String, NodeFigures>>> resources,
        DiagnosticsResource diagnostics,
        VerificationResource verifications,
        Supplier<NodeResources> held,
        BackupService backups,
        Supplier<BackupsReport> schedules,
        ConsumerStore consumers)
        implements AdminExtension {

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        InstantSource clock = InstantSource.system();
        ConfigService config = ports.config();
        NodeCalls calls = services.get(NodeCalls.class);
        ClusterUsage usage = services.get(ClusterUsage.class);
        StoredConsumers stored = consumers.consumers();
        ConsumerKeys keys = services.get(ConsumerKeys.class);
        NameCheck names = new NameCheck(config, usage, stored);
        ConfigResource configuration = new ConfigResource(
                system,
                config,
                new ConfigChanges.Services(
                        ports.cluster(),
                        usage,
                        certificates,
                        services.get(RevocationService.class),
                        consumers,
                        new InheritedState(
                                services.get(LimitQuery.class),
                                new Budgets(services.get(PolicyStates.class), clock),
                                usage,
                                stored)),
                blocking);
        List<AdminExtension> all = List.of(
                configuration,
                new RouteResource(config),
                new AccessResource(config, stored, services.get(RevocationService.class), blocking),
                new ClusterResource(ports, health),
                new VersionResource(config, traffic, usage, keys, clock),
                new ConsumerResource(system, consumers, config, blocking),
                new SignUpResource(consumers, blocking),
                new LoadResource(calls, recent, held),
                new UpstreamResource(config, health),
                new SessionResource(config, sessions, keys),
                new CacheResource(purges, blocking),
                new TokenResource(system, ports.tokens(), ports.cluster()),
                new AuditResource(ports.audit()),
                new BackupResource(system, backups, schedules, usage, calls, blocking),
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
                                services.get(HoldService.class),
                                formerRoutes,
                                clock)
                        .withStorage(() -> ClusterStorage.problems(calls))
                        .withBackups(schedules)
                        .withCredentials(services.get(Snapshots.class))
                        .withWebhooks(services.get(EventReports.class)),
                new EventResource(services.get(EventReports.class)),
                diagnostics,
                verifications,
                new UsageResource(usage, names, clock),
                new SpendResource(services.get(SpendReports.class), clock),
                new LogResource(calls, recent, names, blocking),
                new RegistrationResource(registrations, clock),
                new RolloutResource(rollouts, config, configuration),
                new ExplainResource(explainer, configuration));
        all.forEach(resource -> resource.register(routes, ports, system));
        for (NodeModule module : NodeModule.all()) {
            module.resources(system, services, config).forEach(resource -> resource.register(routes, ports, system));
        }
    }
}
