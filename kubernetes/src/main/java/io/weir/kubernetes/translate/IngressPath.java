package io.weir.kubernetes.translate;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A path of an Ingress at one host.
 *
 * @param index counts the paths of the Ingress
 * @param backend missing if the Ingress has none for the host
 */
record IngressPath(ObjectKey ingress, int index, String host, Type type, String path, JsonNode backend) {
    enum Type {
        EXACT,
        PREFIX,
        /** {@code ImplementationSpecific}: in nginx, the start of the path, which may end within a segment. */
        START,
        /** The Ingress's {@code defaultBackend}, or its redirect for a rule without paths. */
        DEFAULT,
        /** A rule without paths. It has no route, but its TLS and its annotations for the whole host count. */
        HOST,
        /** A redirect to the host in {@code path}. */
        WWW
    }

    static List<IngressPath> all(Resource ingress) {
        Annotations annotations = new Annotations(ingress);
        ObjectKey key = ingress.key();
        List<IngressPath> paths = new ArrayList<>();
        Set<String> hosts = new LinkedHashSet<>();
        for (JsonNode rule : ingress.spec().path("rules")) {
            String host = rule.path("host").asString(Hosts.ANY);
            hosts.add(host);
            for (JsonNode one : rule.path("http").path("paths")) {
                Type type = switch (one.path("pathType").asString("")) {
                    case "Exact" -> Type.EXACT;
                    case "Prefix" -> Type.PREFIX;
                    default -> Type.START;
                };
                paths.add(new IngressPath(
                        key,
                        paths.size(),
                        host,
                        type,
                        Json.text(one.path("path")).orElse("/"),
                        one.path("backend")));
            }
        }
        if (ingress.spec().hasNonNull("defaultBackend")) {
            for (String host : hosts.isEmpty() ? Set.of(Hosts.ANY) : hosts) {
                paths.add(new IngressPath(
                        key,
                        paths.size(),
                        host,
                        Type.DEFAULT,
                        "/",
                        ingress.spec().path("defaultBackend")));
            }
        }
        boolean redirects = annotations.text("permanent-redirect").isPresent()
                || annotations.text("temporal-redirect").isPresent();
        Set<String> withPaths = paths.stream().map(IngressPath::host).collect(Collectors.toSet());
        for (String host : hosts) {
            if (!withPaths.contains(host)) {
                paths.add(new IngressPath(
                        key,
                        paths.size(),
                        host,
                        redirects ? Type.DEFAULT : Type.HOST,
                        redirects ? "/" : "",
                        MissingNode.getInstance()));
            }
            if (annotations.flag("from-to-www-redirect", false) && !host.isEmpty() && !host.startsWith("*")) {
                String other = host.startsWith("www.") ? host.substring(4) : "www." + host;
                paths.add(new IngressPath(key, paths.size(), other, Type.WWW, host, MissingNode.getInstance()));
            }
        }
        return paths;
    }

    IngressPath at(String alias) {
        return new IngressPath(ingress, index, alias, type, path, backend);
    }

    IngressPath under(String prefix) {
        return new IngressPath(ingress, index, host, Type.PREFIX, prefix, backend);
    }

    /** The {@link #plainStart} up to its last slash. */
    String plainSegments() {
        String start = plainStart();
        return start.substring(0, start.lastIndexOf('/') + 1);
    }

    /** Of the path as a regex: the text that every match begins with. */
    String plainStart() {
        int depth = 0;
        for (char c : path.replaceAll("\\\\.|\\[[^]]*+]", "").toCharArray()) {
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == '|' && depth <= 0) {
                return "/";
            }
        }
        String start = path.replaceFirst("(?s)(.[?*+{]|[^\\w/-]|//).*", "");
        return start.startsWith("/") ? start : "/";
    }

    /** Equal for a path and its canary. */
    List<Object> place() {
        return List.of(ingress.namespace(), type, path);
    }

    /** The host as a piece of a name. */
    static String label(String host) {
        return host.equals(Hosts.ANY) ? "_any" : host.replace("*", "_");
    }

    String itemName(Object suffix) {
        return ingress.itemName(label(host), index) + (suffix.equals("") ? "" : "_" + suffix);
    }
}
