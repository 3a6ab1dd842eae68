package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.model.Listener;
import io.weir.config.model.RouteDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
            if (listener.tcp().isPresent() || listener.equals(former)) {
                continue;
            }
            if (former == null) {
                add(gains, listener, "the listener is new", any -> true);
                continue;
            }
            if (isWider(listener.address().host(), former.address().host())) {
                add(gains, listener, "the listener has the address " + listener.address(), any -> true);
            }
            if (requiresCertificates(former)
                    && (!requiresCertificates(listener) || !authorities(former).containsAll(authorities(listener)))) {
                add(gains, listener, "the listener admits other client certificates, or none", any -> true);
            } else if (!authorities(former).containsAll(authorities(listener))) {
                add(
                        gains,
                        listener,
                        "the listener trusts other authorities",
                        grant -> grant.requires(Kind.CERTIFICATE)
                                || grant.logins().stream()
                                        .anyMatch(login -> login.type() == Login.CredentialType.CERTIFICATE
                                                || login.type() == Login.CredentialType.COMMON_NAME));
            }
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

    /** Fewer trusted networks can admit more too: a proxy then becomes the client, and its address may be allowed. */
    private static boolean namesClientsAlike(Listener one, Listener other) {
        Condition trusted = Condition.of(Kind.ADDRESS, one.trusted());
        Condition former = Condition.of(Kind.ADDRESS, other.trusted());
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

    /** New routes are reported by themselves. */
    private static void add(AccessGains gains, Listener listener, String reason, Predicate<Grant> affected) {
        Set<String> old =
                gains.before.routes().stream().map(RouteDescription::name).collect(Collectors.toSet());
        gains.add(
                "clients of the listener " + listener.name(),
                false,
                reason,
                gains.after.routes().stream()
                        .filter(route -> old.contains(route.name())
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

    private static boolean requiresCertificates(Listener listener) {
        return clients(listener).anyMatch(client -> client.mode() == Listener.ListenerTls.Mode.REQUIRED);
    }

    private static List<?> authorities(Listener listener) {
        return clients(listener)
                .map(client -> List.of(client.trust(), client.crl()))
                .toList();
    }

    private static Stream<Listener.ListenerTls.Client> clients(Listener listener) {
        return Stream.concat(
                        Stream.of(listener.tls().flatMap(Listener.ListenerTls::client)),
                        listener.sites().stream().map(Listener.Site::client))
                .flatMap(Optional::stream);
    }
}
