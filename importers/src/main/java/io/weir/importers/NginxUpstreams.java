package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts nginx's upstream blocks. */
final class NginxUpstreams {
    private NginxUpstreams() {}

    static Optional<Statement> block(Statement parent, String name) {
        return parent.all("upstream").stream()
                .filter(one -> one.value().equals(name))
                .findFirst()
                .map(Statement::taken);
    }

    static List<String> addresses(Statement parent, String name) {
        return block(parent, name)
                .map(block -> block.all("server").stream()
                        .map(server -> server.taken().value())
                        .toList())
                .orElse(List.of(name));
    }

    /** Weir's key for a variable; empty if there is none. */
    static String key(String variable) {
        if (variable.matches("\\$(binary_)?remote_addr")) {
            return "address";
        }
        Matcher named = Pattern.compile("\\$(http|arg|cookie)_(\\w+)").matcher(variable);
        return !named.matches()
                ? ""
                : switch (named.group(1)) {
                    case "http" -> "header:" + named.group(2).replace('_', '-');
                    case "arg" -> "query:" + named.group(2);
                    default -> "cookie:" + named.group(2);
                };
    }

    /** The endpoints and balancing of an upstream block, or of a single address. */
    static Map<String, Object> convert(Statement parent, String name, int port, boolean http) {
        Optional<Statement> found = block(parent, name);
        if (found.isEmpty()) {
            return map("endpoints", List.of(reachable(Draft.withPort(name, port))));
        }
        Statement block = found.get();
        Map<String, Map<String, Object>> endpoints = new LinkedHashMap<>();
        EndpointLimits limits = new EndpointLimits("max_conns");
        for (Statement server : block.all("server")) {
            String maxConns = NginxScope.option(server, "max_conns");
            limits.add(server, maxConns, server.arguments.contains("backup"));
            if (http && !maxConns.matches("0?")) {
                server.differs(
                        "max_conns counts over all nodes, and for each of the upstreams that this block becomes; further requests get 503");
            }
            String address = reachable(Draft.withPort(server.taken().value(), 80));
            Map<String, Object> endpoint = map(
                    "address",
                    address,
                    "weight",
                    Draft.number(server.arguments.contains("down") ? "0" : NginxScope.option(server, "weight")),
                    "backup",
                    server.arguments.contains("backup") ? (Object) true : "");
            Map<String, Object> earlier = endpoints.putIfAbsent(address, endpoint);
            if (earlier != null) {
                earlier.put("weight", weight(earlier) + weight(endpoint));
            }
            server.arguments.stream()
                    .skip(1)
                    .filter(word -> !word.matches("(weight|max_conns)=.*|down|backup|resolve"))
                    .forEach(word -> server.differs(word + " is left out"));
        }
        Map<String, Object> upstream = map(
                "endpoints",
                List.copyOf(endpoints.values()),
                "limits",
                http ? limits.ofRequests(0) : limits.ofConnections());
        block.all("least_conn", "random")
                .forEach(method -> upstream.put(
                        "balance", method.taken().name.equals("random") ? "weighted-random" : "least-request"));
        for (Statement hash : block.all("hash", "ip_hash")) {
            String key = hash.name.equals("ip_hash") ? "address" : key(hash.value());
            if (!key.isEmpty()) {
                upstream.put("balance", map("hash", key));
                hash.differs("keys move to other endpoints once");
            }
        }
        return upstream;
    }

    private static String reachable(String address) {
        return address.replaceFirst("^0\\.0\\.0\\.0:", "127.0.0.1:");
    }

    private static long weight(Map<String, Object> endpoint) {
        return endpoint.get("weight") instanceof Long weight ? weight : 1;
    }
}
