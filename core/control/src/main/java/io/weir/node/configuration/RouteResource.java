package io.weir.node.configuration;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Api;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.ConfigText;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.protocol.admin.RoutesReport;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/routes}: the live routes and API versions, in configuration order. */
public final class RouteResource implements AdminExtension {
    private final ConfigService config;

    public RouteResource(ConfigService config) {
        this.config = config;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/routes", AdminRole.VIEWER, "routes and API versions", this::get);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        ConfigService.Live live = ConfigProblems.requireLive(config);
        List<RoutesReport.Route> routes = new ArrayList<>();
        ConfigText.Secrets secrets =
                call.caller().role().includes(AdminRole.ADMIN) ? ConfigText.Secrets.SHOWN : ConfigText.Secrets.HIDDEN;
        live.document().routes().forEach(route -> routes.add(ofRoute(route, secrets)));
        for (Api api : live.document().apis()) {
            api.versions().forEach(version -> routes.add(ofVersion(api, version)));
        }
        return AdminResponses.ok(new RoutesReport(live.revision(), routes));
    }

    private static RoutesReport.Route ofRoute(Route route, ConfigText.Secrets secrets) {
        Match match = route.match();
        return new RoutesReport.Route(
                route.name(),
                match.hosts(),
                match.pathText(),
                "",
                match.methods(),
                fields(match.headers(), secrets),
                fields(match.query(), secrets),
                fields(match.cookies(), secrets),
                match.priority(),
                match.extras().rank(),
                match.listeners(),
                Stream.concat(
                                Stream.of("internal").filter(_ -> match.isInternal()),
                                conditions(match.extras(), secrets).stream())
                        .toList(),
                route.policies(),
                route.describe(),
                "",
                "");
    }

    private static List<String> conditions(Match.Extras extras, ConfigText.Secrets secrets) {
        List<String> all = new ArrayList<>();
        add(all, "site", extras.sites());
        add(
                all,
                "address",
                extras.addresses().stream().map(AddressPolicy::shown).toList());
        extras.scheme().ifPresent(scheme -> all.add("scheme " + scheme));
        extras.uri().ifPresent(regex -> all.add("uri " + Match.REGEX + regex.pattern()));
        if (extras.strictMethods()) {
            all.add("strict-methods");
        }
        for (Match negated : extras.not()) {
            List<String> parts = new ArrayList<>();
            add(parts, "host", negated.hosts());
            add(parts, "path", negated.pathText().equals("/**") ? List.of() : List.of(negated.pathText()));
            add(parts, "method", negated.methods());
            add(parts, "listener", negated.listeners());
            fields(negated.headers(), secrets).forEach(field -> parts.add("header " + field));
            fields(negated.query(), secrets).forEach(field -> parts.add("query " + field));
            fields(negated.cookies(), secrets).forEach(field -> parts.add("cookie " + field));
            parts.addAll(conditions(negated.extras(), secrets));
            all.add("not (" + String.join(", ", parts) + ")");
        }
        return all;
    }

    private static void add(List<String> conditions, String kind, List<String> alternatives) {
        if (!alternatives.isEmpty()) {
            conditions.add(kind + " " + String.join(" or ", alternatives));
        }
    }

    private static RoutesReport.Route ofVersion(Api api, Api.Version version) {
        List<String> policies = new ArrayList<>(api.policies());
        policies.addAll(version.policies());
        return new RoutesReport.Route(
                api.name() + "/" + version.name(),
                api.hosts(),
                api.path(),
                versionBy(api.versioning()),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                0,
                0,
                List.of(),
                List.of(),
                policies,
                version.to().describe(),
                version.deprecated().map(LocalDate::toString).orElse(""),
                version.sunset().map(LocalDate::toString).orElse(""));
    }

    private static String versionBy(Api.Versioning versioning) {
        String by = EnumNames.of(versioning.by());
        return versioning.name().isEmpty() ? by : by + ":" + versioning.name();
    }

    private static List<String> fields(List<Match.FieldMatch> matches, ConfigText.Secrets secrets) {
        return matches.stream()
                .map(match -> ConfigText.describe(match, secrets))
                .toList();
    }
}
