package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerTls.Client;
import io.weir.config.model.RouteDescription;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The gains from who can connect, and from whom a listener believes. */
final class ListenerGains {
    private ListenerGains() {}

    static void compare(AccessGains gains) {
        List<Listener> known = gains.before.config().listeners();
        for (Listener listener : gains.after.config().listeners()) {
            Listener former = Stream.concat(
                            known.stream().filter(one -> one.name().equals(listener.name())),
                            known.stream().filter(one -> one.address().equals(listener.address())))
                    .findFirst()
                    .orElse(null);
            if (listener.equals(former)) {
                continue;
            }
            compareTcp(gains, listener, former);
            if (listener.tcp().isPresent()) {
                continue;
            }
            if (former == null) {
                add(gains, listener, "the listener is new", _ -> true);
                continue;
            }
            if (isWider(listener.address().host(), former.address().host())) {
                add(gains, listener, "the listener has the address " + listener.address(), _ -> true);
            }
            compareSites(gains, listener, former);
            if (!namesClientsAlike(listener, former)) {
                boolean routesByAddress = gains.after.routes().stream()
                        .anyMatch(route -> !route.match().extras().addresses().isEmpty() && Access.isClosed(route));
                add(
                        gains,
                        listener,
                        "the listener believes other senders or headers about the client's address",
                        grant -> routesByAddress || grant.conditions().stream().anyMatch(ListenerGains::readsAddress));
            }
        }
    }

    /** A connection that is forwarded as TCP passes none of the guards of the routes to its upstream. */
    private static void compareTcp(AccessGains gains, Listener listener, @Nullable Listener former) {
        Set<String> added = tcpUpstreams(listener);
        added.removeAll(
                former == null
                                || isWider(
                                        listener.address().host(),
                                        former.address().host())
                        ? Set.of()
                        : tcpUpstreams(former));
        if (!added.isEmpty()) {
            gains.add(
                    "clients of the listener " + listener.name(),
                    false,
                    "it forwards TCP to the route's upstream",
                    gains.after.routes().stream()
                            .filter(route -> !Collections.disjoint(route.upstreams(), added))
                            .map(RouteDescription::name)
                            .toList());
        }
    }

    private static Set<String> tcpUpstreams(Listener listener) {
        return Stream.concat(listener.tcp().stream(), listener.passthrough().stream())
                .flatMap(tcp -> tcp.upstreams().stream())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Each host and wildcard of a site stands for its requests, and the empty host for all others. */
    private static void compareSites(AccessGains gains, Listener listener, Listener former) {
        Map<String, Listener.Site> sites = byHost(listener);
        Map<String, Listener.Site> earlierSites = byHost(former);
        Set<String> hosts = new HashSet<>(Set.of(""));
        hosts.addAll(sites.keySet());
        hosts.addAll(earlierSites.keySet());
        Set<String> opened = new HashSet<>();
        Set<String> trusting = new HashSet<>();
        Map<String, Set<String>> joined = new TreeMap<>();
        for (String host : hosts) {
            Optional<Listener.Site> site = Optional.ofNullable(sites.get(closest(sites.keySet(), host)));
            Optional<Listener.Site> earlier =
                    Optional.ofNullable(earlierSites.get(closest(earlierSites.keySet(), host)));
            Optional<Client> now = clientOf(listener, site);
            Optional<Client> before = clientOf(former, earlier);
            boolean trustsOthers = now.isPresent()
                    && !now.map(ListenerGains::authorities).equals(before.map(ListenerGains::authorities));
            if (isRequired(before) && (!isRequired(now) || trustsOthers)) {
                opened.add(host);
            } else if (trustsOthers) {
                trusting.add(host);
            }
            site.map(Listener.Site::name)
                    .filter(name -> !earlier.map(Listener.Site::name).equals(Optional.of(name)))
                    .ifPresent(name ->
                            joined.computeIfAbsent(name, _ -> new HashSet<>()).add(host));
        }
        add(
                gains,
                listener,
                "the listener admits other client certificates, or none",
                route -> mayServe(route, opened, hosts),
                _ -> true);
        add(
                gains,
                listener,
                "the listener trusts other authorities",
                route -> mayServe(route, trusting, hosts),
                ListenerGains::readsCertificate);
        if (!joined.isEmpty()) {
            add(
                    gains,
                    listener,
                    "a site has other hosts",
                    route -> route.match().extras().sites().stream()
                            .anyMatch(name -> mayServe(route, joined.getOrDefault(name, Set.of()), hosts)),
                    _ -> true);
        }
    }

    private static Map<String, Listener.Site> byHost(Listener listener) {
        Map<String, Listener.Site> all = new HashMap<>();
        listener.sites()
                .forEach(site ->
                        (site.hosts().isEmpty() ? List.of("") : site.hosts()).forEach(host -> all.put(host, site)));
        return all;
    }

    /** The host itself, or else the longest wildcard that has it, or else the empty host. */
    private static String closest(Set<String> patterns, String host) {
        String candidate = host;
        for (int dot = host.indexOf('.'); dot >= 0 && !patterns.contains(candidate); dot = host.indexOf('.', dot + 1)) {
            candidate = "*" + host.substring(dot);
        }
        return patterns.contains(candidate) ? candidate : "";
    }

    /** @param changed some of {@code all} */
    private static boolean mayServe(RouteDescription route, Set<String> changed, Set<String> all) {
        List<String> own = route.match().possibleHosts();
        return !changed.isEmpty()
                && (own.isEmpty()
                        || own.stream()
                                .anyMatch(one -> changed.contains(closest(all, one))
                                        || one.startsWith("*")
                                                && changed.stream().anyMatch(host -> host.endsWith(one.substring(1)))));
    }

    private static boolean readsCertificate(Grant grant) {
        return grant.requires(Kind.CERTIFICATE)
                || grant.logins().stream()
                        .anyMatch(login -> login.type() == Login.CredentialType.CERTIFICATE
                                || login.type() == Login.CredentialType.COMMON_NAME);
    }

    /** Fewer trusted networks can admit more too: a proxy then becomes the client, and its address may be allowed. */
    private static boolean namesClientsAlike(Listener one, Listener other) {
        Condition trusted = Condition.ofAddresses(one.trusted());
        Condition former = Condition.ofAddresses(other.trusted());
        return trusted.implies(former)
                && former.implies(trusted)
                && one.proxyProtocol() == other.proxyProtocol()
                && (one.trusted().isEmpty()
                        || one.headers().address().equals(other.headers().address()));
    }

    private static boolean readsAddress(Condition condition) {
        return condition.kind() == Kind.ADDRESS
                || condition.kind() == Kind.EXPRESSION
                || condition.kind() == Kind.PROVISO;
    }

    private static void add(AccessGains gains, Listener listener, String reason, Predicate<Grant> affected) {
        add(gains, listener, reason, _ -> true, affected);
    }

    /** New routes are reported by themselves. */
    private static void add(
            AccessGains gains,
            Listener listener,
            String reason,
            Predicate<RouteDescription> routes,
            Predicate<Grant> affected) {
        Set<String> old =
                gains.before.routes().stream().map(RouteDescription::name).collect(Collectors.toSet());
        gains.add(
                "clients of the listener " + listener.name(),
                false,
                reason,
                gains.after.routes().stream()
                        .filter(route -> old.contains(route.name())
                                && routes.test(route)
                                && gains.after.exact(route).stream().anyMatch(affected))
                        .filter(route -> route.match().listeners().isEmpty()
                                || route.match().listeners().contains(listener.name()))
                        .map(RouteDescription::name)
                        .toList());
    }

    private static boolean isWider(String host, String former) {
        return !host.equals(former)
                && !Set.of("0.0.0.0", "::").contains(former)
                && !Set.of("127.0.0.1", "::1", "localhost").contains(host);
    }

    private static boolean isRequired(Optional<Client> client) {
        return client.filter(one -> one.mode() == Listener.ListenerTls.Mode.REQUIRED)
                .isPresent();
    }

    private static List<?> authorities(Client client) {
        return List.of(client.trust(), client.crl());
    }

    private static Optional<Client> clientOf(Listener listener, Optional<Listener.Site> site) {
        return site.flatMap(Listener.Site::client).or(() -> listener.tls().flatMap(Listener.ListenerTls::client));
    }
}
