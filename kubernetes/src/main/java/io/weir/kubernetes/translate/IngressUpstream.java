package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates the backend of an Ingress, and the annotations about it, into an upstream. */
final class IngressUpstream {
    private static final Pattern HASH = Pattern.compile("\\$(http|cookie|arg)_(\\w+)");

    private final Inputs inputs;
    private final Annotations annotations;
    private final Fragment fragment;

    IngressUpstream(Inputs inputs, Annotations annotations, Fragment fragment) {
        this.inputs = inputs;
        this.annotations = annotations;
        this.fragment = fragment;
    }

    /** For connections that are passed through. Returns the name. */
    String relay(IngressPath path) {
        Fragment trial = new Fragment();
        String name = add(path, mapping(), trial);
        trial.check(inputs);
        fragment.addAll(trial);
        return name;
    }

    /**
     * Returns the name.
     *
     * @param balancing the annotations of the path's own Ingress, which differ for a canary
     */
    String http(IngressPath path, Annotations balancing) {
        String protocol = annotations.text("backend-protocol").orElse("HTTP").toUpperCase(Locale.ROOT);
        if (!Set.of("HTTP", "HTTPS", "GRPC", "GRPCS").contains(protocol)) {
            throw Annotations.invalid("backend-protocol", "HTTP, HTTPS, GRPC or GRPCS");
        }
        int read = seconds("proxy-read-timeout").orElse(60);
        int idle = Math.max(read, seconds("proxy-send-timeout").orElse(60));
        ObjectNode timeouts = mapping(
                "connect", seconds("proxy-connect-timeout").map(seconds -> seconds + "s"),
                "response", Optional.of(read + "s").filter(_ -> read != 60),
                "idle", Optional.of(idle + "s").filter(_ -> idle != 60));
        return add(
                path,
                Json.with(
                        Backends.http(),
                        "protocol",
                        Optional.of("h2").filter(_ -> protocol.startsWith("GRPC")),
                        "tls",
                        protocol.endsWith("S") ? Optional.of(tls()) : Optional.empty(),
                        "timeouts",
                        Json.unlessEmpty(timeouts),
                        "retry",
                        retry(),
                        "balance",
                        balance(balancing),
                        "sticky",
                        sticky(path, balancing.text("affinity").isPresent() ? balancing : annotations)),
                fragment);
    }

    /** At most a year, which is the longest duration. */
    private Optional<Integer> seconds(String name) {
        return annotations.number(name).filter(seconds -> seconds > 0).map(seconds -> Math.min(seconds, 365 * 86_400));
    }

    private String add(IngressPath path, ObjectNode settings, Fragment target) {
        JsonNode backend = path.backend().path("service");
        if (!backend.isObject()) {
            throw Problem.unsupported("the backend must be a Service");
        }
        Resource service = Backends.service(
                inputs,
                path.ingress().sibling(Kind.SERVICE, backend.path("name").asString("")));
        Optional<String> portName = Json.text(backend.path("port").path("name"));
        JsonNode number = backend.path("port").path("number");
        Optional<String> external = Backends.externalName(service);
        Backends.Port port = portName.map(name -> Backends.port(service, "name", name))
                .orElseGet(() -> external.isPresent()
                        ? Backends.externalPort(service, number)
                        : Backends.port(service, "port", number.asString("")));
        // ingress-nginx connects to the targetPort of an external name.
        JsonNode targetPort = port.spec().path("targetPort");
        if (external.isPresent() && targetPort.asInt(0) > 0 && targetPort.asInt(0) != port.number()) {
            Json.with(settings, "endpoints", List.of(new Addresses.Socket(external.get(), targetPort.asInt(0))));
        }
        Json.text(service.spec().path("clusterIP"))
                .filter(ip -> !ip.equals("None") && annotations.flag("service-upstream", false))
                .ifPresent(
                        host -> Json.with(settings, "endpoints", List.of(new Addresses.Socket(host, port.number()))));
        return Backends.upstream(inputs, port, settings, target);
    }

    /** ingress-nginx verifies nothing by default. */
    private ObjectNode tls() {
        Optional<ObjectKey> secret = annotations.secret("proxy-ssl-secret");
        String verify = annotations.text("proxy-ssl-verify").orElse("off");
        if (!verify.matches("on|off")) {
            throw Annotations.invalid("proxy-ssl-verify", "on or off");
        }
        ObjectNode tls = mapping(
                "server-name", annotations.text("proxy-ssl-name"),
                "certificate",
                        secret.filter(key -> Secrets.find(inputs, key)
                                        .node()
                                        .path("data")
                                        .has("tls.key"))
                                .map(key -> Secrets.certificate(inputs, key).addTo(fragment)));
        return verify.equals("off")
                ? tls.put("verify", false)
                : Json.with(
                        tls,
                        "trust",
                        secret.map(key -> Secrets.trust(key, Secrets.requireCertificates(inputs, key, "ca.crt"))
                                .addTo(fragment)));
    }

    /** By default three tries, after errors and timeouts. */
    private ObjectNode retry() {
        List<String> conditions = annotations
                .value(
                        "proxy-next-upstream",
                        text -> Optional.of(List.of(text.split("\\s+")))
                                .filter(words -> words.stream()
                                        .allMatch(word ->
                                                word.matches("error|timeout|invalid_header|http_[45]\\d\\d|off"))),
                        "error, timeout, invalid_header, http_NNN or off")
                .orElse(List.of("error", "timeout"));
        int tries = annotations.number("proxy-next-upstream-tries").orElse(3);
        if (conditions.contains("off")) {
            return mapping("attempts", 0);
        }
        List<String> on = conditions.stream()
                .flatMap(word -> switch (word) {
                    case "error" -> Stream.of("connect-failure", "reset");
                    case "invalid_header" -> Stream.of("reset");
                    default -> Stream.of(word.replace("http_", ""));
                })
                .distinct()
                .toList();
        return mapping("attempts", tries == 0 ? 10 : Math.min(10, tries - 1), "on", on);
    }

    private static Optional<Object> balance(Annotations balancing) {
        return balancing
                .value("upstream-hash-by", IngressUpstream::key, "$remote_addr, $http_NAME, $cookie_NAME or $arg_NAME")
                .<Object>map(key -> mapping("hash", key))
                .or(() -> balancing.value(
                        "load-balance",
                        name -> Optional.ofNullable(Map.of("ewma", "peak-ewma", "round_robin", "round-robin")
                                .get(name)),
                        "round_robin or ewma"));
    }

    private static Optional<String> key(String variable) {
        Matcher named = HASH.matcher(variable);
        if (!named.matches()) {
            return Optional.of("address").filter(_ -> variable.matches("\\$(binary_)?remote_addr"));
        }
        return Optional.of(
                switch (named.group(1)) {
                    case "http" -> "header:" + named.group(2).replace('_', '-');
                    case "cookie" -> "cookie:" + named.group(2);
                    default -> "query:" + named.group(2);
                });
    }

    private static Optional<ObjectNode> sticky(IngressPath path, Annotations balancing) {
        String ownPath = path.path().matches("/[\\w/.~-]*") ? path.path() : "/";
        return balancing
                .value("affinity", type -> Optional.of(type).filter("cookie"::equals), "cookie")
                .map(_ -> mapping(
                        "cookie",
                        mapping(
                                "name", balancing.text("session-cookie-name").orElse("INGRESSCOOKIE"),
                                "path",
                                        balancing
                                                .matching("session-cookie-path", "/[!-:<-~]*", "a path")
                                                .orElse(ownPath),
                                "domain",
                                        balancing
                                                .text("session-cookie-domain")
                                                .map(domain -> domain.replaceFirst("^\\.", "")),
                                "same-site",
                                        balancing
                                                .matching(
                                                        "session-cookie-samesite",
                                                        "(?i)lax|strict|none",
                                                        "Lax, Strict or None")
                                                .map(value -> value.toLowerCase(Locale.ROOT)),
                                "max-age",
                                        balancing
                                                .number("session-cookie-max-age")
                                                .or(() -> balancing.number("session-cookie-expires"))
                                                .filter(seconds -> seconds > 0)
                                                .map(seconds -> Math.min(seconds, 365 * 86_400) + "s"))));
    }
}
