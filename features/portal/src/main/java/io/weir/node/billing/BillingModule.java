package io.weir.node.billing;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.node.auth.Revocations;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.BackupRules;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.StatusReport.Finding;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The monthly bills of plans with a price. */
public final class BillingModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        CountingNodes counting = new CountingNodes(node.calls(), node.get(ClusterUsage.class), node.clock());
        ClusterBills bills = new ClusterBills(node.system(), node.services(), counting, node.clock());
        node.provide(ClusterBills.class, bills);
        node.provide(BillReports.class, bills);
    }

    @Override
    public void open(NodeContext node) {
        node.get(ClusterBills.class).start(node.get(ConfigControl.class)::isCurrent, node.get(Revocations.class));
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.serves(Plan.Price.class);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        BillReports bills = admin.get(BillReports.class);
        admin.add(new BillResource(bills, admin.clock()));
        admin.status().addQuick(() -> findings(bills));
    }

    /** A route that takes the keys of customers and is in no plan is easily overlooked among patterns and tags. */
    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        if (!Plan.areBilled(config.plans()) || config.defaults().deniesWithoutRule()) {
            return List.of();
        }
        Set<String> logins = routes.stream()
                .filter(route -> route.policyNames().contains(Plan.POLICY))
                .flatMap(route -> route.policies(Policy.Authenticate.class))
                .map(Policy::name)
                .collect(Collectors.toSet());
        List<String> free = routes.stream()
                .filter(route -> route.forwards()
                        && !route.has(Policy.Authorize.class)
                        && !Collections.disjoint(route.policyNames(), logins))
                .map(RouteDescription::label)
                .toList();
        return free.isEmpty()
                ? List.of()
                : List.of(free.getFirst() + (free.size() == 1 ? " is" : " and " + (free.size() - 1) + " more are")
                        + " in no plan, and so open without a quota or a charge to all consumers but those of a portal;"
                        + " name them in a plan or in its except, or give them an authorize policy");
    }

    @Override
    public Optional<BackupRules> backupRules() {
        return Optional.of(new SavedBills());
    }

    private static List<Finding> findings(BillReports bills) {
        return bills.overdue().stream()
                .map(month -> new Finding(
                        Finding.WARNING,
                        "bill",
                        month.toString(),
                        "is not closed yet. That needs a majority of the core nodes, with correct clocks",
                        MonthClosing.due(month).toString(),
                        ""))
                .toList();
    }
}
