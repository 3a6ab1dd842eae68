package io.weir.node.discovery;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import io.weir.config.parse.Units;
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
import io.weir.node.configuration.PartAccess;
import io.weir.node.configuration.PartIndex;
import io.weir.node.discovery.RegistrationService.Registration;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.admin.RegistrationsReport;
import io.weir.protocol.http.value.IpAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Endpoints with a time to live. They need the role admin, because they decide where requests go. */
public final class RegistrationResource implements AdminExtension {
    private static final String PATH = "/v1/upstreams/{upstream}/registrations/{address}";
    private static final int MAX = 2_000;

    private final RegistrationService registrations;
    private final InstantSource clock;
    private final PartIndex index = new PartIndex();

    public RegistrationResource(RegistrationService registrations, InstantSource clock) {
        this.registrations = registrations;
        this.clock = clock;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        routes.add("GET", "/v1/registrations", AdminRole.VIEWER, "the registered endpoints", this::list)
                .add(
                        "PUT",
                        PATH,
                        AdminRole.ADMIN,
                        "adds an endpoint for a time, or renews it",
                        ofOwnUpstream(ports.config(), blocking, call -> put(call, ports.config())))
                .alsoForParts()
                .add(
                        "DELETE",
                        PATH,
                        AdminRole.ADMIN,
                        "removes a registered endpoint",
                        ofOwnUpstream(ports.config(), blocking, this::delete))
                .alsoForParts();
    }

    /** A token of one part reaches only the upstreams of that part. */
    private AdminRoutes.Handler ofOwnUpstream(ConfigService config, Executor blocking, AdminRoutes.Handler handler) {
        return call -> {
            if (call.caller().isLimited()) {
                await(CompletableFuture.runAsync(() -> requireOwner(call, config), blocking));
            }
            return handler.handle(call);
        };
    }

    private void requireOwner(AdminRequest call, ConfigService config) {
        String upstream = call.segment("upstream");
        if (index.of(
                        ConfigProblems.requireLive(config).configuration().parts(),
                        call.caller().part())
                .find("upstreams", upstream)
                .isEmpty()) {
            throw PartAccess.denied(call.caller(), "change the endpoints of " + upstream);
        }
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(new RegistrationsReport(registrations.all().stream()
                .map(one -> new RegistrationsReport.Registration(
                        one.upstream(),
                        one.endpoint().id(),
                        one.endpoint().weight(),
                        one.endpoint().zone(),
                        one.endpoint().region(),
                        one.expires().toString()))
                .toList()));
    }

    private HttpResponse put(AdminRequest call, ConfigService config) {
        call.allowQuery("ttl", "weight", "zone", "region");
        String upstream = call.segment("upstream");
        ConfigProblems.requireUpstream(config, upstream);
        String expected = "a duration from 1s to 7d, such as ?ttl=30s";
        Duration ttl = Units.duration(call.requiredQuery("ttl", expected))
                .filter(time -> time.toSeconds() >= 1 && time.compareTo(Duration.ofDays(7)) <= 0)
                .orElseThrow(
                        () -> AdminException.badRequest("ttl", "The value is not a valid time to live.", expected));
        Optional<Registration> before = find(call);
        HostPort address = before.map(old -> old.endpoint().address()).orElseGet(() -> address(call));
        Endpoint endpoint = new Endpoint(
                        Endpoint.Kind.HOST, address, call.number("weight", 0, 1000, 1), 0, location(call, "zone"))
                .inRegion(location(call, "region"));
        if (before.isEmpty() && call.caller().isLimited()) {
            PartAccess.checkRegistration(call.caller(), config.live().document(), upstream);
        }
        if (before.isEmpty() && registrations.all().size() >= MAX) {
            throw AdminException.of(
                    409,
                    "too-many-registrations",
                    "Too many registrations",
                    "There are " + MAX + ". Remove some, or use DNS names.");
        }
        if (before.filter(old -> old.endpoint().equals(endpoint)).isPresent()) {
            call.attempt().changesNothing(); // renewals would push everything else out of the audit log
        }
        Registration registration = new Registration(
                upstream,
                endpoint,
                clock.instant().truncatedTo(ChronoUnit.MILLIS).plus(ttl));
        ReplicationResult spread = await(registrations.put(registration));
        return response(registration, registration.expires().toString(), spread);
    }

    private HttpResponse delete(AdminRequest call) {
        call.allowQuery();
        Registration found = find(call)
                .orElseThrow(() -> AdminException.notFound(
                        "address", "There is no such registration.", "one of GET /v1/registrations"));
        ReplicationResult spread = await(registrations.remove(found));
        return response(found, "", spread);
    }

    /** Finds any spelling of an IPv6 address. Earlier releases may have stored several, so the exact one is preferred. */
    private Optional<Registration> find(AdminRequest call) {
        HostPort address = address(call);
        HostPort canonical = address.canonical();
        return registrations.all().stream()
                .filter(one -> one.upstream().equals(call.segment("upstream"))
                        && one.endpoint().address().canonical().equals(canonical))
                .max(Comparator.comparing(one -> one.endpoint().address().equals(address)));
    }

    private static String location(AdminRequest call, String parameter) {
        String name = call.query(parameter).orElse("");
        if (!name.matches("[\\w.-]{0,63}")) {
            throw AdminException.badRequest(
                    parameter, "The value is not a name.", "up to 63 letters, digits, dots, dashes and underscores");
        }
        return name;
    }

    private static HostPort address(AdminRequest call) {
        return ValueParsers.hostPort(call.segment("address"), 1)
                .filter(address -> IpAddress.parse(address.host()) != null)
                .orElseThrow(() -> AdminException.badRequest(
                        "address", "The value is not an IP address with a port.", "an address such as 10.0.0.7:8080"));
    }

    private static HttpResponse response(Registration registration, String expires, ReplicationResult spread) {
        if (!spread.stored()) {
            throw AdminException.notStored();
        }
        return AdminResponses.json(
                spread.everywhere() ? 200 : 202,
                new RegistrationsReport.Changed(
                        registration.upstream(),
                        registration.endpoint().id(),
                        expires,
                        spread.applied(),
                        spread.missing()));
    }
}
