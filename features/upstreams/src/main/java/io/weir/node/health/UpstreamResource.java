package io.weir.node.health;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.model.Upstream;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.state.HostResolver;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.admin.UpstreamsReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/upstreams}: endpoint health and draining. */
public final class UpstreamResource implements AdminExtension {
    private static final String SESSIONS = "sessions";

    private final ConfigService config;
    private final HealthService health;

    public UpstreamResource(ConfigService config, HealthService health) {
        this.config = config;
        this.health = health;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/upstreams", AdminRole.VIEWER, "endpoints with their health status", this::get)
                .add(
                        "POST",
                        "/v1/upstreams/{upstream}/endpoints/{endpoint}/drain",
                        AdminRole.OPERATOR,
                        "drains an endpoint",
                        this::drain)
                .add(
                        "POST",
                        "/v1/upstreams/{upstream}/endpoints/{endpoint}/undrain",
                        AdminRole.OPERATOR,
                        "stops draining an endpoint",
                        this::undrain);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        Map<String, List<EndpointHealth>> endpoints =
                health.endpoints().stream().collect(Collectors.groupingBy(EndpointHealth::upstream));
        List<UpstreamsReport.Upstream> upstreams = ConfigProblems.requireLive(config).document().upstreams().stream()
                .map(upstream -> upstream(upstream, endpoints.getOrDefault(upstream.name(), List.of())))
                .toList();
        return AdminResponses.ok(new UpstreamsReport(health.viewHash(), upstreams));
    }

    private UpstreamsReport.Upstream upstream(Upstream upstream, List<EndpointHealth> endpoints) {
        String balance = EnumNames.of(upstream.balance().kind());
        return new UpstreamsReport.Upstream(
                upstream.name(),
                balance,
                upstream.tls()
                        .map(tls -> tls.verify() ? "verified" : "unverified")
                        .orElse("none"),
                endpoints.stream()
                        .map(endpoint -> new UpstreamsReport.Endpoint(
                                endpoint.endpoint(),
                                endpoint.weight(),
                                endpoint.usable(),
                                endpoint.draining(),
                                endpoint.reduced(),
                                endpoint.inFlight(),
                                endpoint.reasons(),
                                endpoint.probers(),
                                endpoint.region(),
                                endpoint.outOfReach()))
                        .toList(),
                upstream.endpoints().stream()
                        .flatMap(endpoint -> endpoint.dnsName().stream())
                        .distinct()
                        .map(this::name)
                        .toList());
    }

    private UpstreamsReport.Name name(String name) {
        Optional<HostResolver.LastLookup> last = health.names().lastLookup(name);
        return new UpstreamsReport.Name(
                name,
                health.names().addresses(name).stream()
                        .map(HostResolver.Address::text)
                        .toList(),
                last.map(lookup -> lookup.at().toString()).orElse(""),
                last.map(HostResolver.LastLookup::error).orElse(""));
    }

    HttpResponse drain(AdminRequest call) {
        call.allowQuery(SESSIONS);
        DrainMode drain = switch (call.query(SESSIONS).orElse("stay")) {
            case "stay" -> DrainMode.SESSIONS_STAY;
            case "move" -> DrainMode.SESSIONS_MOVE;
            default -> throw AdminException.badRequest(SESSIONS, "The value is neither stay nor move.", "stay, move");
        };
        return set(call, drain);
    }

    HttpResponse undrain(AdminRequest call) {
        call.allowQuery();
        return set(call, DrainMode.NO);
    }

    /** An IPv6 address has many spellings, and a drain is stored under the one that its endpoint has. */
    private String asListed(String upstream, String endpoint) {
        Optional<HostPort> wanted = address(endpoint);
        List<String> same = health.endpoints().stream()
                .filter(one -> one.upstream().equals(upstream))
                .map(EndpointHealth::endpoint)
                .filter(listed -> wanted.isPresent() && wanted.equals(address(listed)))
                .toList();
        return same.isEmpty() || same.contains(endpoint) ? endpoint : same.getFirst();
    }

    private static Optional<HostPort> address(String endpoint) {
        return ValueParsers.hostPort(endpoint, 1).map(HostPort::canonical);
    }

    private HttpResponse set(AdminRequest call, DrainMode drain) {
        String upstream = call.segment("upstream");
        String endpoint = asListed(upstream, call.segment("endpoint"));
        Optional<ReplicationResult> spread = await(health.drain(upstream, endpoint, drain));
        if (spread.isEmpty()) {
            ConfigProblems.requireUpstream(config, upstream);
            throw AdminException.notFound(
                    "endpoint",
                    "The upstream \"" + upstream + "\" has no endpoint \"" + endpoint + "\".",
                    "an endpoint of GET /v1/upstreams, host:port");
        }
        if (!spread.get().stored()) {
            throw AdminException.notStored();
        }
        return AdminResponses.json(
                spread.get().everywhere() ? 200 : 202,
                new UpstreamsReport.Drained(
                        upstream,
                        endpoint,
                        drain != DrainMode.NO,
                        spread.get().applied(),
                        spread.get().missing()));
    }
}
