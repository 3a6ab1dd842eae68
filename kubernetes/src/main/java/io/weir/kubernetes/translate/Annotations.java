package io.weir.kubernetes.translate;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The ingress-nginx annotations of one Ingress. */
final class Annotations {
    private static final String PREFIX = "nginx.ingress.kubernetes.io/";

    private static final int MAX_NUMBER = 999_999_999;

    /** Supported, and they restrict access. */
    private static final Set<String> GUARDS = Set.of(
            "allowlist-source-range",
            "auth-tls-match-cn",
            "auth-tls-secret",
            "auth-type",
            "auth-url",
            "denylist-source-range",
            "enable-modsecurity",
            "enable-owasp-core-rules",
            "limit-connections",
            "limit-rpm",
            "limit-rps",
            "modsecurity-snippet",
            "whitelist-source-range");

    private static final Set<String> SUPPORTED = Set.of(
            "affinity",
            "app-root",
            "auth-realm",
            "auth-response-headers",
            "auth-secret",
            "auth-secret-type",
            "auth-signin",
            "auth-signin-redirect-param",
            "auth-tls-pass-certificate-to-upstream",
            "auth-tls-verify-client",
            "auth-tls-verify-depth",
            "backend-protocol",
            "canary",
            "canary-by-cookie",
            "canary-by-header",
            "canary-by-header-pattern",
            "canary-by-header-value",
            "canary-weight",
            "canary-weight-total",
            "cors-allow-credentials",
            "cors-allow-headers",
            "cors-allow-methods",
            "cors-allow-origin",
            "cors-expose-headers",
            "cors-max-age",
            "enable-cors",
            "force-ssl-redirect",
            "from-to-www-redirect",
            "limit-burst-multiplier",
            "load-balance",
            "permanent-redirect",
            "permanent-redirect-code",
            "proxy-body-size",
            "proxy-connect-timeout",
            "proxy-next-upstream",
            "proxy-next-upstream-tries",
            "proxy-read-timeout",
            "proxy-send-timeout",
            "proxy-ssl-name",
            "proxy-ssl-secret",
            "proxy-ssl-server-name",
            "proxy-ssl-verify",
            "rewrite-target",
            "server-alias",
            "service-upstream",
            "session-cookie-domain",
            "session-cookie-expires",
            "session-cookie-max-age",
            "session-cookie-name",
            "session-cookie-path",
            "session-cookie-samesite",
            "ssl-passthrough",
            "ssl-redirect",
            "temporal-redirect",
            "temporal-redirect-code",
            "upstream-hash-by",
            "upstream-vhost",
            "use-regex",
            "x-forwarded-prefix");

    /** Values of other annotations that describe what Weir does anyway. */
    private static final Set<String> AS_IN_WEIR = Set.of(
            "affinity-canary-behavior=sticky",
            "affinity-mode=persistent",
            "auth-always-set-cookie=true",
            "auth-method=GET",
            "enable-global-auth=false",
            "modsecurity-transaction-id=$request_id",
            "proxy-buffering=off",
            "proxy-http-version=1.1",
            "proxy-request-buffering=off",
            "satisfy=all");

    /** What may restrict access. A snippet can do anything, and an unknown name may be a misspelt restriction. */
    private static final Pattern RESTRICTS = Pattern.compile(
            "auth-(?!cache-|keepalive|always-set-cookie|tls-error-page).*|.*(snippet|source-range|modsecurity(?!-transaction-id)|owasp).*|global-rate-limit|limit-(?!rate|whitelist|allowlist).*");

    /** These restrict all paths of the host. */
    private static final Pattern OF_THE_HOST = Pattern.compile("server-snippet|auth-tls-(?!error-page).*");

    private final ObjectKey ingress;
    private final Map<String, String> values = new TreeMap<>();
    private final boolean verifiesAuthServer;
    private final Set<Event> events = new LinkedHashSet<>();

    Annotations(Resource ingress) {
        this.ingress = ingress.key();
        verifiesAuthServer = !ingress.metadata()
                .path("annotations")
                .path("weir.io/auth-url-verify")
                .asString("")
                .equals("false");
        ingress.metadata().path("annotations").forEachEntry((name, value) -> {
            if (name.startsWith(PREFIX) && !value.asString("").isBlank()) {
                values.put(name.substring(PREFIX.length()), value.asString("").strip());
            }
        });
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Separated by commas. */
    List<String> list(String name, String normal) {
        return Arrays.stream(text(name).orElse(normal).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** As in ingress-nginx, an invalid value counts as none. It causes an event. */
    <T> Optional<T> value(String name, Function<String, Optional<T>> parse, String expected) {
        Optional<T> value = text(name).flatMap(parse);
        if (value.isEmpty() && values.containsKey(name)) {
            warn("InvalidAnnotation", PREFIX + name + " is ignored; expected " + expected);
        }
        return value;
    }

    /** A {@link #value} that must match the regex. */
    Optional<String> matching(String name, String regex, String expected) {
        return value(name, text -> Optional.of(text).filter(one -> one.matches(regex)), expected);
    }

    /** With the spellings of Go's {@code ParseBool}. */
    boolean flag(String name, boolean normal) {
        return value(name, Annotations::truth, "true or false").orElse(normal);
    }

    /** A flag that restricts access, so it cannot be ignored. */
    Optional<Boolean> guard(String name) {
        return text(name).map(text -> truth(text).orElseThrow(() -> invalid(name, "true or false")));
    }

    private static Optional<Boolean> truth(String text) {
        return Optional.of(text)
                .filter(one -> one.matches("(?i)true|false|[tf10]"))
                .map(one -> one.matches("(?i)true|[t1]"));
    }

    Optional<Integer> number(String name) {
        return value(name, Annotations::wholeNumber, "a whole number without a unit");
    }

    /** A number above 0 that restricts access, so it cannot be ignored. */
    Optional<Integer> limit(String name) {
        return text(name)
                .map(text -> wholeNumber(text).orElseThrow(() -> invalid(name, "a whole number")))
                .filter(number -> number > 0);
    }

    private static Optional<Integer> wholeNumber(String text) {
        // The largest int is a common way to write "unlimited".
        return text.matches("\\d{1,18}")
                ? Optional.of((int) Math.min(Long.parseLong(text), MAX_NUMBER))
                : Optional.empty();
    }

    /** A Secret, written as {@code NAME} or {@code NAMESPACE/NAME}. */
    Optional<ObjectKey> secret(String name) {
        return text(name).map(text -> {
            String own = text.startsWith(ingress.namespace() + "/")
                    ? text.substring(ingress.namespace().length() + 1)
                    : text;
            if (own.contains("/")) {
                throw invalid(name, "a Secret of the Ingress's namespace");
            }
            return ingress.sibling(Kind.SECRET, own);
        });
    }

    static Problem.Failure invalid(String name, String expected) {
        return Problem.unsupported(PREFIX + name + " is invalid or not supported; expected " + expected);
    }

    void warn(String reason, String message) {
        events.add(new Event(ingress, reason, message));
    }

    /** Of the values that were read. */
    Set<Event> events() {
        return events;
    }

    private Stream<String> unsupported() {
        return values.keySet().stream()
                .filter(name -> !SUPPORTED.contains(name)
                        && !GUARDS.contains(name)
                        && !AS_IN_WEIR.contains(name + "=" + values.get(name)));
    }

    List<Event> unsupportedEvents() {
        return unsupported()
                .map(name -> new Event(
                        ingress,
                        "UnsupportedAnnotation",
                        PREFIX + name + " is not supported"
                                + (RESTRICTS.matcher(name).matches()
                                        ? " and may restrict access, so the paths respond with 503"
                                        : " and has no effect")))
                .toList();
    }

    boolean closesPaths() {
        return unsupported().anyMatch(RESTRICTS.asMatchPredicate());
    }

    boolean closesHost() {
        return unsupported().anyMatch(OF_THE_HOST.asMatchPredicate());
    }

    /** Whether it has every restriction of the other, with the same value. */
    boolean guardsInclude(Annotations other) {
        return Stream.concat(GUARDS.stream(), Stream.of("auth-secret"))
                .allMatch(name -> !other.isSet(name) || other.text(name).equals(text(name)));
    }

    boolean restrictsAccess() {
        return closesPaths() || GUARDS.stream().anyMatch(name -> isSet(name) && !allowsAll(name));
    }

    private boolean isSet(String name) {
        return text(name)
                .filter(text -> !name.startsWith("enable-") || truth(text).orElse(true))
                .isPresent();
    }

    /** As the Ingresses of cert-manager's solvers do. */
    private boolean allowsAll(String name) {
        return name.matches("(allow|white)list-source-range")
                && list(name, "").containsAll(List.of("0.0.0.0/0", "::/0"));
    }

    boolean verifiesAuthServer() {
        return verifiesAuthServer;
    }
}
