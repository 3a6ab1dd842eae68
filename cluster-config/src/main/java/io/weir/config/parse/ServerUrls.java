package io.weir.config.parse;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the URLs of external servers. */
public final class ServerUrls {
    public static final String SECURE = "an https URL (http on loopback), without user, fragment or query";
    public static final String ANY = "an http or https URL, without user or fragment";
    private static final Pattern AUTHORITY =
            Pattern.compile("(?<host>(?<name>[^:]*[^:.])\\.?)(?::(?<port>\\d{1,5})?)?");

    private ServerUrls() {}

    /** For traffic that needs integrity, such as keys and logins. */
    public static Optional<URI> secure(String text) {
        return any(text)
                .filter(uri -> uri.getRawQuery() == null)
                .filter(uri -> uri.getScheme().equalsIgnoreCase("https") || isLoopback(host(uri)));
    }

    /**
     * Redacts URL credentials in a message. The URL may be malformed, so everything between the first {@code //} and
     * the last {@code @} is hidden.
     */
    public static String redactUserInfo(String text) {
        int start = text.indexOf("//") + 2;
        int end = text.lastIndexOf('@');
        return start < 2 || end <= start ? text : text.substring(0, start) + "***" + text.substring(end);
    }

    public static Optional<URI> any(String text) {
        try {
            URI uri = new URI(text);
            boolean web = "https".equalsIgnoreCase(uri.getScheme()) || "http".equalsIgnoreCase(uri.getScheme());
            boolean plain = uri.getRawUserInfo() == null && uri.getRawFragment() == null;
            return web && plain && !host(uri).isEmpty() && port(uri) <= 65_535 ? Optional.of(uri) : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /**
     * Use this in place of {@link URI#getHost}, which follows RFC 2396 and so has no host for {@code http://list_mirror/}.
     *
     * @return as it is written, IPv6 with its brackets; empty if there is no valid host
     */
    public static String host(URI url) {
        if (url.getHost() != null) {
            return url.getHost();
        }
        Matcher authority = AUTHORITY.matcher(Objects.toString(url.getRawAuthority(), ""));
        return authority.matches() && ValueParsers.host(authority.group("name")).isPresent()
                ? authority.group("host")
                : "";
    }

    /** Use this in place of {@link URI#getPort}, as with {@link #host}. It is -1 if the URL has none. */
    public static int port(URI url) {
        if (url.getHost() != null) {
            return url.getPort();
        }
        Matcher authority = AUTHORITY.matcher(Objects.toString(url.getRawAuthority(), ""));
        return authority.matches() && authority.group("port") != null ? Integer.parseInt(authority.group("port")) : -1;
    }

    private static boolean isLoopback(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        return lower.equals("localhost")
                || lower.equals("[::1]")
                || (ValueParsers.isV4(lower) && lower.startsWith("127."));
    }
}
