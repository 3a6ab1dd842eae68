package io.weir.config.parse;

import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.model.RequestKey;
import io.weir.config.model.SecretRef;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.http.value.Unicode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Parsers for scalar configuration values; each returns empty for invalid input. The constants describe the expected
 * values for error messages.
 */
public final class ValueParsers {
    private static final Pattern MCP_NAME = Pattern.compile("[\\w./:-]{1,256}");

    /** Excludes groups of more than four digits, which only the JDK accepts. */
    private static final Pattern V6_CHARACTERS = Pattern.compile("(?!.*[0-9a-fA-F]{5})[0-9a-fA-F:.]{2,45}");

    public static final String SCOPE = "a scope (visible ASCII without quotes or backslashes)";
    public static final String NAME = "a name of letters, digits, '.', '_' or '-', at most 1000";
    public static final String ADDRESS = "host:port, e.g. 10.0.0.11:9001 or [::1]:9001";
    public static final String HOST = "a host such as api.example.com or *.example.com, without a port";
    public static final String METHOD = "a request method in capitals, e.g. GET";
    public static final String FIELD = "a header name, e.g. X-Api-Key";
    public static final String VALUE = "printable ASCII text";
    public static final String NETWORK = "an address or network, e.g. 10.0.0.0/8 or ::1";
    public static final String DATE = "a date, e.g. 2027-01-31";
    public static final String INSTANT = "a date or a time in UTC, e.g. 2027-01-31 or 2027-01-31T12:00:00Z";
    public static final String KEY =
            "consumer, address, route, all, country, asn, header:NAME, cookie:NAME, query:NAME, path:PARAMETER, claim:NAME, group:PATTERN or metadata:NAME";
    public static final String LIMIT_KEY =
            KEY + "; with an mcp policy also mcp-method, mcp-method:NAME, mcp-tool or mcp-tool:NAME";
    public static final String SECRET = "secret:NAME, file:PATH or env:NAME";
    static final String PUBLIC_CONTENT = "bundle:PATH, " + SECRET;
    public static final String TRUTH = "true or false";

    private static final Pattern SECRET_ID = Pattern.compile("[A-Za-z0-9._/@:-]{1,700}");

    static final List<String> YES = List.of("true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON");
    static final List<String> NO = List.of("false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF");
    static final Pattern NAMES = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,999}");
    /** RFC 6749 §3.3. */
    static final Pattern SCOPES = Pattern.compile("[\\x21\\x23-\\x5b\\x5d-\\x7e]{1,200}");

    static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]{1,200}");
    static final Pattern METHODS = Pattern.compile("[A-Z][A-Z-]{0,31}");
    private static final Pattern LABEL = Pattern.compile("[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?");
    static final Pattern VISIBLE = Pattern.compile("[\\x21-\\x7e]([\\x20-\\x7e\\t]*[\\x21-\\x7e])?");
    static final Pattern QUERY_NAME = Pattern.compile("[A-Za-z0-9._~!$'()*,;:@/-]{1,100}");
    private static final Pattern VARIABLE = Pattern.compile("env:[A-Za-z_][A-Za-z0-9_]{0,199}");
    static final Pattern CLAIMS = Pattern.compile("[\\x21-\\x7e]{1,200}");
    private static final Pattern MEDIA_WORDS = Pattern.compile("[A-Za-z0-9][A-Za-z0-9!#$&^_.+/-]{0,99}");
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    /** Hop-by-hop and framing headers, which no rule may edit. */
    private static final Set<String> PROTECTED_HEADERS = Set.of(
            "connection",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            "host",
            "content-length",
            "expect");

    private ValueParsers() {}

    public static Optional<String> matching(Pattern pattern, String text) {
        return pattern.matcher(text).matches() ? Optional.of(text) : Optional.empty();
    }

    /** Events per second, above 0. */
    public static Optional<Double> rate(String text, double fastest) {
        return Units.rate(text).stream()
                .filter(rate -> rate > 0 && rate <= fastest)
                .boxed()
                .findFirst();
    }

    /** The element of {@code values} with this configuration name. */
    public static <T> Optional<T> oneOf(T[] values, Function<T, String> spell, String text) {
        return Arrays.stream(values)
                .filter(one -> spell.apply(one).equals(text))
                .findFirst();
    }

    public static Optional<String> scope(String text) {
        return matching(SCOPES, text);
    }

    public static Optional<String> name(String text) {
        return matching(NAMES, text);
    }

    public static Optional<String> any(String text) {
        return Optional.of(text);
    }

    public static Optional<String> method(String text) {
        return matching(METHODS, text);
    }

    public static Optional<String> headerName(String text) {
        return matching(TOKEN, text);
    }

    public static Optional<String> queryName(String text) {
        return matching(QUERY_NAME, text);
    }

    /** A header value, possibly empty. */
    public static Optional<String> headerValue(String text) {
        return text.isEmpty() ? Optional.of(text) : matching(VISIBLE, text);
    }

    /** A non-empty header value. */
    public static Optional<String> nonEmptyHeaderValue(String text) {
        return matching(VISIBLE, text).filter(value -> value.length() <= 1000);
    }

    public static Optional<String> claim(String text) {
        return matching(CLAIMS, text);
    }

    /** A media type or subtype. */
    public static Optional<String> mediaWord(String text) {
        return matching(MEDIA_WORDS, text);
    }

    public static Optional<String> sha256(String text) {
        return matching(SHA256, text.toLowerCase(Locale.ROOT));
    }

    /** Whether a rule may set, add or remove the header. */
    public static boolean mayEdit(String field) {
        return !PROTECTED_HEADERS.contains(field.toLowerCase(Locale.ROOT));
    }

    public static Optional<SecretRef> secretRef(String text) {
        if (text.startsWith("file:") && text.length() > 5 && text.indexOf('\0') < 0) {
            return Optional.of(new SecretRef(SecretRef.Kind.FILE, text.substring(5)));
        }
        if (text.startsWith("secret:")) {
            return matching(SECRET_ID, text.substring(7))
                    .map(id -> new SecretRef(id.contains("/") ? SecretRef.Kind.SECRET : SecretRef.Kind.NAMED, id));
        }
        return matching(VARIABLE, text).map(found -> new SecretRef(SecretRef.Kind.ENV, found.substring(4)));
    }

    /** As {@link #secretRef}, and a {@linkplain Bundle#resolved resolved} bundled file. */
    public static Optional<SecretRef> publicRef(String text) {
        return Bundle.isResolved(text) ? Optional.of(new SecretRef(SecretRef.Kind.BUNDLE, text)) : secretRef(text);
    }

    /** The booleans of YAML 1.1. They count also in quotes, because a copy of the configuration in JSON has them as strings. */
    public static Optional<Boolean> bool(String text) {
        return YES.contains(text) || NO.contains(text) ? Optional.of(YES.contains(text)) : Optional.empty();
    }

    /** {@code TRUE} and {@code False} as JSON writes them. Other text stays. */
    static String lowerCaseIfTruth(String text) {
        return bool(text).map(String::valueOf).filter(text::equalsIgnoreCase).orElse(text);
    }

    /** A parser for a choice of two words. */
    public static Function<String, Optional<Boolean>> either(String whenTrue, String whenFalse) {
        return ValueType.either(whenTrue, whenFalse);
    }

    public static Optional<Integer> integer(String text, int from, int to) {
        try {
            int value = Integer.parseInt(text);
            return value >= from && value <= to ? Optional.of(value) : Optional.empty();
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    public static Optional<LocalDate> date(String text) {
        try {
            return Optional.of(LocalDate.parse(text));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /** A date means midnight UTC. */
    public static Optional<Instant> instant(String text) {
        try {
            return Optional.of(
                    text.length() == 10
                            ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                            : Instant.parse(text));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /** An exact or wildcard host of a match, in lower case. */
    public static Optional<String> hostPattern(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        if (host.startsWith("*.")) {
            return isName(host.substring(2)) ? Optional.of(host) : Optional.empty();
        }
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        boolean good = bracketed ? isV6(host.substring(1, host.length() - 1)) : isName(host);
        return good ? Optional.of(host) : Optional.empty();
    }

    /** A DNS name or an IPv4 address. */
    private static boolean isName(String host) {
        if (host.isEmpty() || host.length() > 253) {
            return false;
        }
        for (String label : host.split("\\.", -1)) {
            if (!LABEL.matcher(label).matches()) {
                return false;
            }
        }
        boolean numeric = host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
        return !numeric || isV4(host);
    }

    /** @param lowestPort 0 if an ephemeral port is allowed, otherwise 1 */
    public static Optional<HostPort> hostPort(String text, int lowestPort) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            return Optional.empty();
        }
        Optional<Integer> port = integer(text.substring(colon + 1), lowestPort, 65_535);
        String host = text.substring(0, colon).toLowerCase(Locale.ROOT);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        String bare = bracketed ? host.substring(1, host.length() - 1) : host;
        boolean good = bracketed ? isV6(bare) : isName(bare);
        return good ? port.map(number -> new HostPort(bare, number)) : Optional.empty();
    }

    /** {@code host:port} or {@code [IPv6]:port}; port 0 is allowed. */
    public static Optional<HostPort> hostPort(String text) {
        return hostPort(text, 0);
    }

    /** A host or an address. Brackets around IPv6 are optional and removed. */
    public static Optional<String> host(String text) {
        String bracketed = text.indexOf(':') >= 0 && !text.startsWith("[") ? "[" + text + "]" : text;
        return hostPort(bracketed + ":0", 0).map(HostPort::host);
    }

    /** An address or CIDR network, as written. */
    public static Optional<String> network(String text) {
        return isNetwork(text) ? Optional.of(text.toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    public static Optional<RequestKey> requestKey(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            return switch (text) {
                case "consumer" -> Optional.of(RequestKey.CONSUMER);
                case "address" -> Optional.of(RequestKey.ADDRESS);
                case "mcp-method" -> Optional.of(new RequestKey(RequestKey.Kind.MCP_METHOD, ""));
                case "mcp-tool" -> Optional.of(new RequestKey(RequestKey.Kind.MCP_TOOL, ""));
                case "country" -> Optional.of(new RequestKey(RequestKey.Kind.COUNTRY, ""));
                case "asn" -> Optional.of(new RequestKey(RequestKey.Kind.ASN, ""));
                case "route" -> Optional.of(RequestKey.ROUTE);
                case "all" -> Optional.of(new RequestKey(RequestKey.Kind.ALL, ""));
                default -> Optional.empty();
            };
        }
        String name = text.substring(colon + 1);
        return switch (text.substring(0, colon)) {
            case "header" -> headerName(name).map(field -> new RequestKey(RequestKey.Kind.HEADER, field));
            case "cookie" -> headerName(name).map(cookie -> new RequestKey(RequestKey.Kind.COOKIE, cookie));
            case "query" -> queryName(name).map(query -> new RequestKey(RequestKey.Kind.QUERY, query));
            case "path" ->
                PathPattern.parameterName(name).map(parameter -> new RequestKey(RequestKey.Kind.PATH, parameter));
            case "mcp-method" ->
                matching(MCP_NAME, name).map(method -> new RequestKey(RequestKey.Kind.MCP_METHOD, method));
            case "mcp-tool" -> matching(MCP_NAME, name).map(tool -> new RequestKey(RequestKey.Kind.MCP_TOOL, tool));
            case "claim" -> claim(name).map(claim -> new RequestKey(RequestKey.Kind.CLAIM, claim));
            case "metadata" -> claim(name).map(field -> new RequestKey(RequestKey.Kind.METADATA, field));
            case "group" ->
                name.matches("\\*|[^\\s*]{1,200}\\*?")
                        ? Optional.of(new RequestKey(RequestKey.Kind.GROUP, Unicode.normalize(name)))
                        : Optional.empty();
            default -> Optional.empty();
        };
    }

    /** {@code file:PATH} or {@code secret:ID} */
    static Optional<String> fileOrSecret(String text) {
        return secretRef(text).filter(ref -> ref.kind() != SecretRef.Kind.ENV).map(_ -> text);
    }

    /** {@code file:PATH}, or a {@linkplain Bundle#resolved resolved} bundled file. */
    public static Optional<String> fileReference(String text) {
        boolean good = text.startsWith("file:") && secretRef(text).isPresent() || Bundle.isResolved(text);
        return good ? Optional.of(text) : Optional.empty();
    }

    static boolean isV4(String text) {
        return IpAddress.v4(text) != null;
    }

    /** Without brackets and without a zone. */
    public static boolean isV6(String text) {
        if (!V6_CHARACTERS.matcher(text).matches() || text.indexOf(':') < 0) {
            return false;
        }
        try {
            // The JDK treats text with a colon as a literal and does no lookup.
            return InetAddress.getByName(text) != null;
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /** {@code address} or {@code address/bits}. */
    static boolean isNetwork(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        int max = isV4(address) ? 32 : isV6(address) ? 128 : -1;
        return max >= 0
                && (slash < 0
                        || ValueParsers.integer(text.substring(slash + 1), 0, max)
                                .isPresent());
    }

    /** A code such as {@code grpc-unavailable}, other than OK. */
    public static Optional<GrpcCode> grpcCode(String text) {
        return oneOf(GrpcCode.values(), code -> "grpc-" + EnumNames.of(code), text)
                .filter(code -> code != GrpcCode.OK);
    }
}
