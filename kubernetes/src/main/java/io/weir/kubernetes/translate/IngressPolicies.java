package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.model.PasswordHash;
import io.weir.config.parse.ServerUrls;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates the annotations of an Ingress that become policies, for one of its paths. */
final class IngressPolicies {
    private static final Pattern SIZE = Pattern.compile("(?i)(\\d{1,9}|\\d{1,15}$)([kmg]?)");
    private static final String ACME = "/.well-known/acme-challenge";
    private static final String CORS_METHODS = "GET,PUT,POST,DELETE,PATCH,OPTIONS";
    private static final String CORS_HEADERS =
            "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";

    private final Inputs inputs;
    private final IngressPath path;
    private final Annotations annotations;
    private final Optional<IngressTls.Clients> clients;
    private final Fragment fragment;

    IngressPolicies(
            Inputs inputs,
            IngressPath path,
            Annotations annotations,
            Optional<IngressTls.Clients> clients,
            Fragment fragment) {
        this.clients = clients;
        this.inputs = inputs;
        this.path = path;
        this.annotations = annotations;
        this.fragment = fragment;
    }

    /**
     * Adds the policies to the fragment.
     *
     * @param tls whether the host has TLS
     * @param forwards whether the route has an upstream
     */
    List<String> names(boolean tls, boolean forwards, Optional<ObjectNode> rewrite) {
        List<WeirPolicy> attached = WeirPolicy.attachedTo(inputs, path.ingress(), "");
        Predicate<String> unset =
                kind -> attached.stream().noneMatch(one -> one.kind().equals(kind));
        List<String> names = new ArrayList<>();
        boolean redirects =
                annotations.flag("force-ssl-redirect", false) || (tls && annotations.flag("ssl-redirect", true));
        // The authority has no login and no client certificate.
        boolean isChallenge = path.path().startsWith(ACME);
        if (redirects && !isChallenge && unset.test("https-redirect")) {
            names.add(add("kubernetes_https-redirect", "https-redirect", mapping()));
        }
        if (tls && unset.test("hsts")) {
            names.add(add("kubernetes_hsts", "hsts", mapping("include-subdomains", true)));
        }
        String certificate =
                clients.map(rules -> rules.passesPem() ? "pem" : "names").orElse("none");
        names.add(add(
                "kubernetes_nginx-headers_" + certificate,
                "nginx-headers",
                mapping("client-certificate", certificate)));
        clients.filter(_ -> !isChallenge)
                .flatMap(IngressPolicies::certificateRule)
                .ifPresent(rule -> names.add(own(IngressPath.label(path.host()) + "_certificate", "authorize", rule)));
        long body = annotations
                .value("proxy-body-size", IngressPolicies::bytes, "a size such as 8m")
                .orElse(1L << 20);
        if (body > 0) {
            names.add(add("kubernetes_body_" + body, "request-limits", mapping("body", body + "B")));
        }
        cors().ifPresent(names::add);
        ObjectNode ranges = mapping(
                "allow",
                ranges(
                        annotations.text("allowlist-source-range").isPresent()
                                ? "allowlist-source-range"
                                : "whitelist-source-range"),
                "deny",
                ranges("denylist-source-range"));
        Json.unlessEmpty(ranges).ifPresent(_ -> names.add(own("address", "address", ranges)));
        authentication().filter(_ -> !isChallenge).ifPresent(fields -> {
            Scopes.confine(inputs, path.ingress().namespace(), fields);
            names.add(own(IngressPath.label(path.host()) + "_authenticate", "authenticate", fields));
        });
        long multiplier = annotations
                .number("limit-burst-multiplier")
                .filter(number -> number > 0)
                .orElse(5);
        for (String unit : List.of("s", "m")) {
            annotations
                    .limit("limit-rp" + unit)
                    .ifPresent(rate -> names.add(own(
                            "limit-rp" + unit,
                            "rate-limit",
                            mapping("key", "address", "rate", rate + "/" + unit, "burst", rate * multiplier))));
        }
        annotations
                .limit("limit-connections")
                .ifPresent(max ->
                        names.add(own("limit-connections", "concurrency", mapping("key", "address", "max", max))));
        IngressFirewall.of(annotations).ifPresent(fields -> names.add(own("waf", "waf", fields)));
        rewrite.ifPresent(fields -> names.add(add(path.itemName("rewrite"), "rewrite", fields)));
        attached.stream()
                .filter(one -> forwards || !one.needsUpstream())
                .forEach(one -> names.add(one.addTo(fragment)));
        return names;
    }

    /** The handshake does not stop requests over plain HTTP, or on connections from before the rule. */
    private static Optional<ObjectNode> certificateRule(IngressTls.Clients clients) {
        return clients.subject()
                .map(regex -> mapping(
                        "cel", "certificate.issuer != '' && certificate.subject.matches(" + Json.node(regex) + ")"))
                .or(() -> Optional.of(mapping("certificate", mapping("issuer", "*")))
                        .filter(_ -> clients.required()));
    }

    private String add(String name, String kind, JsonNode fields) {
        return fragment.add(Item.POLICIES, name, path.ingress(), mapping(kind, fields));
    }

    /** Shared by the paths of the Ingress. */
    private String own(String suffix, String kind, JsonNode fields) {
        return add(path.ingress().itemName(suffix), kind, fields);
    }

    private static Optional<Long> bytes(String text) {
        Matcher size = SIZE.matcher(text);
        return size.matches()
                ? Optional.of(Long.parseLong(size.group(1))
                        << 10 * List.of("", "k", "m", "g").indexOf(size.group(2).toLowerCase(Locale.ROOT)))
                : Optional.empty();
    }

    /** Only networks, as the policy would also read files. */
    private List<String> ranges(String name) {
        List<String> ranges = annotations.list(name, "");
        if (!ranges.stream().allMatch(range -> range.matches("[0-9a-fA-F.:/]+"))
                || (ranges.isEmpty() && annotations.text(name).isPresent())) {
            throw Annotations.invalid(name, "networks, separated by commas");
        }
        return ranges;
    }

    /** Without the policy browsers deny the access, so a mistake does not close the path. */
    private Optional<String> cors() {
        if (!annotations.flag("enable-cors", false)) {
            return Optional.empty();
        }
        List<String> origins = annotations.list("cors-allow-origin", "*");
        // ingress-nginx sends * as it is, for which browsers never send credentials.
        boolean credentials = annotations.flag("cors-allow-credentials", true) && !origins.contains("*");
        if (credentials && origins.contains("null")) {
            annotations.warn(
                    "InvalidAnnotation",
                    "the origin null, which any page can use, needs cors-allow-credentials: false");
            origins = origins.stream().filter(origin -> !origin.equals("null")).toList();
        }
        origins = origins.stream().filter(this::isOrigin).toList();
        if (origins.isEmpty()) {
            annotations.warn("InvalidAnnotation", "CORS is not enabled: cors-allow-origin has no valid origin");
            return Optional.empty();
        }
        // ingress-nginx responds to every preflight, and browsers allow these methods even if they are not listed.
        List<String> methods = new ArrayList<>(annotations.list("cors-allow-methods", CORS_METHODS));
        methods.replaceAll(method -> method.toUpperCase(Locale.ROOT));
        methods.addAll(List.of("GET", "HEAD", "POST"));
        ObjectNode fields = HttpFilters.cors(
                origins,
                methods,
                annotations.list("cors-allow-headers", CORS_HEADERS),
                annotations.list("cors-expose-headers", ""),
                annotations.number("cors-max-age").orElse(1_728_000),
                credentials);
        try {
            checkCors(fields);
            return Optional.of(own("cors", "cors", fields));
        } catch (Problem.Failure e) {
            annotations.warn("InvalidAnnotation", "CORS is not enabled: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** As in ingress-nginx, an invalid origin does not affect the others. */
    private boolean isOrigin(String origin) {
        try {
            checkCors(HttpFilters.cors(List.of(origin), List.of("GET"), List.of(), List.of(), 1, false));
            return true;
        } catch (Problem.Failure e) {
            annotations.warn("InvalidAnnotation", "an origin is ignored: " + e.getMessage());
            return false;
        }
    }

    private void checkCors(ObjectNode fields) {
        Fragment trial = new Fragment();
        trial.add(Item.POLICIES, path.ingress().itemName("cors"), path.ingress(), mapping("cors", fields));
        trial.check(inputs);
    }

    private Optional<ObjectNode> authentication() {
        if (annotations.text("auth-secret").isPresent()
                && annotations.text("auth-type").isEmpty()) {
            throw Annotations.invalid("auth-secret", "auth-type: basic beside it");
        }
        List<ObjectNode> credentials = new ArrayList<>();
        annotations.text("auth-type").ifPresent(type -> credentials.add(mapping("basic", basic(type))));
        annotations.text("auth-url").ifPresent(url -> credentials.add(mapping("forward-auth", external(url))));
        // ingress-nginx removes the password of basic authentication, and keeps what an external server has checked.
        return credentials.isEmpty()
                ? Optional.empty()
                : Optional.of(mapping(
                        "all-of",
                        credentials,
                        "forward-credentials",
                        annotations.text("auth-type").isEmpty(),
                        "other-routes",
                        "keep"));
    }

    private ObjectNode basic(String type) {
        if (!type.equals("basic")) {
            throw Annotations.invalid("auth-type", "basic");
        }
        ObjectKey secret = annotations
                .secret("auth-secret")
                .orElseThrow(() -> Annotations.invalid("auth-type", "auth-secret beside it"));
        boolean map = annotations.text("auth-secret-type").orElse("").equals("auth-map");
        String users = map
                ? Secrets.find(inputs, secret)
                        .node()
                        .path("data")
                        .propertyStream()
                        .map(user -> user.getKey() + ":"
                                + Secrets.value(inputs, secret, user.getKey()).strip())
                        .collect(Collectors.joining("\n"))
                : Secrets.value(inputs, secret, "auth");
        if (!users.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .allMatch(line -> PasswordHash.ofFile(
                                line.substring(line.indexOf(':') + 1).strip())
                        .isPresent())) {
            throw Problem.unsupported(
                    secret + " has a password with a weak or unknown hash; expected bcrypt, from htpasswd -B");
        }
        if (users.contains(":$apr1$")) {
            annotations.warn(
                    "WeakPasswordHash",
                    secret
                            + " has apr1 hashes, from which passwords are quickly guessed; replace them with those of htpasswd -B");
        }
        return mapping(
                "realm",
                annotations.matching("auth-realm", "[ -~&&[^\"\\\\]]+", "printable ASCII text without \" and \\"),
                "users",
                fragment.addSecret(Secrets.id(inputs, secret, map ? "@map" : "auth"), firstOfEachUser(users)));
    }

    /** nginx uses the first line of a user, and the policy rejects a second. */
    private static String firstOfEachUser(String users) {
        Set<String> seen = new HashSet<>();
        return users.lines().filter(line -> seen.add(line.split(":", 2)[0])).collect(Collectors.joining("\n"));
    }

    private ObjectNode external(String url) {
        String target = Hosts.remoteUrl(Literals.url(withHost("auth-url", url)));
        // ingress-nginx verifies no server. Such names cannot have a public certificate.
        boolean isInternal =
                ServerUrls.host(URI.create(target)).matches("(?i)[^.]+|[\\d.]+|.*\\.(svc|local|internal)\\.?");
        return mapping(
                "url",
                target,
                "verify",
                !isInternal && annotations.verifiesAuthServer(),
                "copy-request-headers",
                List.of("*"),
                "client-response-headers",
                List.of("Set-Cookie"),
                "timeout",
                "4s",
                "original-url",
                true,
                "copy-response-headers",
                annotations.list("auth-response-headers", ""),
                "login",
                annotations.text("auth-signin").map(this::login));
    }

    /** As in ingress-nginx, the address of the request is added as a parameter unless the URL has it. */
    private String login(String url) {
        String parameter = annotations.text("auth-signin-redirect-param").orElse("rd");
        String text = Literals.url(url)
                .replaceAll(
                        "=(\\$scheme|https?)(://|%3A%2F%2F)\\$(best_http_|http_)?host\\$(escaped_)?request_uri",
                        "={url}")
                .replaceAll("=\\$(escaped_)?request_uri", "={uri}");
        boolean present = text.contains("?" + parameter + "=") || text.contains("&" + parameter + "=");
        return withHost("auth-signin", present ? text : text + (text.contains("?") ? "&" : "?") + parameter + "={url}");
    }

    private String withHost(String annotation, String url) {
        boolean known = !path.host().isEmpty() && !path.host().startsWith("*");
        String text = known ? url.replaceAll("\\$(best_http_|http_)?host\\b", path.host()) : url;
        if (text.contains("$")) {
            throw Annotations.invalid(annotation, "a URL whose only variable is $host, in a rule with an exact host");
        }
        return text;
    }
}
