package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts the servers of nginx's block {@code stream} to TCP listeners. */
record NginxStream(Draft draft, Statement stream) {
    void convert() {
        stream.taken().all("server").forEach(server -> server(new NginxScope(List.of(server.taken(), stream))));
    }

    private void server(NginxScope scope) {
        List<Statement> plain = new ArrayList<>();
        for (Statement listen : scope.own().all("listen")) {
            if (!listen.arguments.stream()
                            .skip(1)
                            .allMatch(word -> word.matches("reuseport|backlog=.*|so_keepalive=.*|ipv6only=on"))
                    || !scope.all("allow", "deny").isEmpty()) {
                listen.impossible("only TCP without options and access rules is imported; " + Draft.NO_LISTENER);
            } else {
                plain.add(listen);
            }
        }
        Optional<Map<String, Object>> target = plain.isEmpty() ? Optional.empty() : target(scope);
        Set<String> addresses = new HashSet<>();
        for (Statement listen : plain) {
            String address = NginxImport.address(listen.taken());
            if (target.isEmpty()) {
                listen.impossible(
                        "TCP is routed by a map of whole names and domains in SNI only; " + Draft.NO_LISTENER);
            } else if (addresses.add(address)) {
                draft.add("listeners", "tcp-" + listen.value(), listen, map("address", address, "tcp", target.get()));
            }
        }
    }

    /** The field {@code tcp} of the listener. */
    private Optional<Map<String, Object>> target(NginxScope scope) {
        Statement pass = scope.own().child("proxy_pass");
        if (!pass.value().contains("$")) {
            return Optional.of(map("to", upstream(pass.value(), pass)));
        }
        return stream.all("map").stream()
                .filter(table -> table.value().equals("$ssl_preread_server_name")
                        && table.argument(1).equals(pass.value())
                        && scope.enabled("ssl_preread").isPresent())
                .findFirst()
                .flatMap(table -> byName(table, pass));
    }

    private Optional<Map<String, Object>> byName(Statement table, Statement pass) {
        String name = table.all("hostnames").isEmpty() ? "[\\w-][\\w.-]*" : "(\\*?\\.)?[\\w-][\\w.-]*";
        List<Statement> entries = table.children.stream()
                .filter(entry -> !entry.name.matches("hostnames|volatile"))
                .toList();
        // An entry without a server rejects its name, which a listener with a default cannot do.
        if (!entries.stream()
                .allMatch(entry -> entry.name.matches(name)
                        && !entry.name.equals(NginxParser.MISSING)
                        && entry.value().matches(entry.name.equals("default") ? "[^$]*" : "[^$]+"))) {
            return Optional.empty();
        }
        table.takenWhole();
        Map<String, Object> names = map();
        for (Statement entry : entries) {
            String host = entry.name.toLowerCase(Locale.ROOT);
            if (!entry.name.equals("default")) {
                String upstream = upstream(entry.value(), pass);
                (host.startsWith(".") ? List.of(host.substring(1), "*" + host) : List.of(host))
                        .forEach(one -> names.put(one, upstream));
            }
        }
        String rest = table.child("default").value();
        return Optional.of(map("to", rest.isEmpty() ? "" : upstream(rest, pass), "sni", names));
    }

    private String upstream(String server, Statement pass) {
        return draft.share("upstreams", server, pass, NginxUpstreams.convert(stream, server, 80, false));
    }
}
