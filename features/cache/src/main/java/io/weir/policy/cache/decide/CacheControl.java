package io.weir.policy.cache.decide;

import io.weir.protocol.http.value.StructuredField;
import io.weir.protocol.http.value.StructuredField.Bare;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Kind;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request or response {@code Cache-Control} (RFC 9111 §5.2, RFC 5861). Duplicate or invalid directives get the
 * stricter meaning (§4.2.1). Times are seconds, or {@link #ABSENT}.
 *
 * @param noCache the unqualified form
 * @param isPrivate the unqualified form
 * @param maxStale {@link #MAX} for any staleness
 * @param noCacheFields lower-case headers not to serve without revalidation (§5.2.2.4)
 * @param privateFields lower-case headers not to store (§5.2.2.7)
 */
public record CacheControl(
        boolean noStore,
        boolean noCache,
        boolean isPrivate,
        boolean isPublic,
        boolean mustRevalidate,
        boolean proxyRevalidate,
        boolean mustUnderstand,
        boolean onlyIfCached,
        long maxAge,
        long sMaxAge,
        long maxStale,
        long minFresh,
        long staleWhileRevalidate,
        long staleIfError,
        Set<String> noCacheFields,
        Set<String> privateFields) {
    /** The directive is absent. */
    public static final long ABSENT = -1;

    /** RFC 9111 §1.2.2: larger values are clamped to this. */
    public static final long MAX = 1L << 31;

    /** No directives. */
    public static final CacheControl NONE = new Reader().done();

    private static final Set<String> CDN_SECONDS =
            Set.of("max-age", "s-maxage", "stale-while-revalidate", "stale-if-error");
    private static final Set<String> CDN_NAMES = Set.of("no-cache", "private");

    public CacheControl {
        noCacheFields = Set.copyOf(noCacheFields);
        privateFields = Set.copyOf(privateFields);
    }

    /** @param text all header values, joined by commas */
    public static CacheControl parse(String text) {
        Reader reader = new Reader();
        Directives.read(text, reader::add);
        return reader.done();
    }

    /** Whether serving stale is forbidden, even if the client accepts it (§4.2.4). */
    public boolean forbidsStale() {
        return noCache || mustRevalidate || proxyRevalidate || sMaxAge >= 0;
    }

    /** Whether a stale response may be served while it is revalidated, or after an error (RFC 5861). */
    public boolean allowsStale() {
        return !forbidsStale() && (staleWhileRevalidate > 0 || staleIfError > 0);
    }

    /**
     * Parses {@code CDN-Cache-Control} (RFC 9213), a structured dictionary. It overrides {@code Cache-Control} and
     * {@code Expires} unless it is empty or malformed. Null if the header must be ignored.
     */
    public static @Nullable CacheControl parseCdn(String text) {
        Map<String, Member> members = StructuredField.dictionary(text, Rules.LAST_KEY_COUNTS);
        if (members == null || members.isEmpty()) {
            return null;
        }
        CacheControl.Reader reader = new CacheControl.Reader();
        members.forEach((name, value) -> addCdnDirective(reader, name, value));
        return reader.done();
    }

    /** RFC 9213 §2.1: a mistyped value is ignored or, if that would be more permissive, read strictly. */
    private static void addCdnDirective(CacheControl.Reader reader, String name, Member member) {
        Bare value = member instanceof Item item ? item.bare() : null;
        if (value != null && value.text().equals("?0")) {
            return;
        }
        if (CDN_SECONDS.contains(name)) {
            if (value != null && value.kind() == Kind.INTEGER) {
                reader.add(name, value.text(), true);
            }
        } else if (CDN_NAMES.contains(name) && value != null && value.isString()) {
            reader.add(name, value.string(), true);
        } else {
            reader.add(name, "", false);
        }
    }

    /** Collects directives. */
    static final class Reader {
        private final Set<String> flags = new HashSet<>();
        private final Set<String> noCacheFields = new HashSet<>();
        private final Set<String> privateFields = new HashSet<>();
        private long maxAge = ABSENT;
        private long sMaxAge = ABSENT;
        private long maxStale = ABSENT;
        private long minFresh = ABSENT;
        private long staleWhileRevalidate = ABSENT;
        private long staleIfError = ABSENT;

        void add(String name, String value, boolean hasValue) {
            switch (name) {
                case "max-age" -> maxAge = stricter(maxAge, seconds(value, 0));
                case "s-maxage" -> sMaxAge = stricter(sMaxAge, seconds(value, 0));
                case "max-stale" -> maxStale = stricter(maxStale, hasValue ? seconds(value, 0) : MAX);
                case "min-fresh" -> minFresh = Math.max(minFresh, seconds(value, MAX));
                case "stale-while-revalidate" ->
                    staleWhileRevalidate = stricter(staleWhileRevalidate, seconds(value, 0));
                case "stale-if-error" -> staleIfError = stricter(staleIfError, seconds(value, 0));
                case "no-cache" -> fields(name, value, noCacheFields);
                case "private" -> fields(name, value, privateFields);
                default -> flags.add(name);
            }
        }

        private static long stricter(long before, long now) {
            return before == ABSENT ? now : Math.min(before, now);
        }

        private static long seconds(String text, long malformed) {
            if (text.isEmpty()) {
                return malformed;
            }
            long value = 0;
            for (int i = 0; i < text.length(); i++) {
                int digit = text.charAt(i) - '0';
                if (digit < 0 || digit > 9) {
                    return malformed;
                }
                value = Math.min(MAX, value * 10 + digit);
            }
            return value;
        }

        private void fields(String directive, String value, Set<String> names) {
            int before = names.size();
            for (String name : value.split(",", -1)) {
                if (!name.isBlank()) {
                    names.add(name.strip().toLowerCase(Locale.ROOT));
                }
            }
            if (value.isBlank() || names.size() == before && names.isEmpty()) {
                flags.add(directive);
            }
        }

        CacheControl done() {
            return new CacheControl(
                    flags.contains("no-store"),
                    flags.contains("no-cache"),
                    flags.contains("private"),
                    flags.contains("public"),
                    flags.contains("must-revalidate"),
                    flags.contains("proxy-revalidate"),
                    flags.contains("must-understand"),
                    flags.contains("only-if-cached"),
                    maxAge,
                    sMaxAge,
                    maxStale,
                    minFresh,
                    staleWhileRevalidate,
                    staleIfError,
                    noCacheFields,
                    privateFields);
        }
    }

    /** Parses a directive list (RFC 9111 §5.2) with token or quoted values. */
    private static final class Directives {
        private static final Pattern RESTRICTION = Pattern.compile(
                "(?<![\\w-])(?:(private|no-store|no-cache)|max-age|s-maxage)(?![\\w-])", Pattern.CASE_INSENSITIVE);

        private final String text;
        private int at;

        private Directives(String text) {
            this.text = text;
        }

        /** Receives each directive. */
        interface Sink {
            /** @param value empty when there is none */
            void directive(String name, String value, boolean hasValue);
        }

        static void read(String text, Sink sink) {
            Directives directives = new Directives(text);
            while (directives.at < text.length()) {
                directives.next(sink);
            }
        }

        private void next(Sink sink) {
            skip();
            int start = at;
            while (at < text.length() && isName(text.charAt(at))) {
                at++;
            }
            String name = text.substring(start, at).toLowerCase(Locale.ROOT);
            skip();
            boolean hasValue = at < text.length() && text.charAt(at) == '=';
            String value = "";
            boolean malformed = name.indexOf(';') >= 0 || name.indexOf(':') >= 0;
            if (hasValue) {
                at++;
                skip();
                boolean isQuoted = at < text.length() && text.charAt(at) == '"';
                value = isQuoted ? quoted() : token();
                malformed |= !isQuoted && (value.indexOf(';') >= 0 || value.indexOf(' ') >= 0);
                skip();
            }
            malformed |= at < text.length() && text.charAt(at) != ',';
            toComma();
            if (!name.isEmpty()) {
                sink.directive(name, value, hasValue);
                if (malformed) {
                    restrict(text.substring(start, Math.min(at, text.length())), sink);
                }
            }
        }

        /**
         * Honors what a member such as {@code private; max-age=60} forbids, and nothing that it allows. If it were
         * ignored, a personal response could be shared with a heuristic lifetime.
         */
        private static void restrict(String member, Sink sink) {
            for (Matcher found = RESTRICTION.matcher(member); found.find(); ) {
                String flag = found.group(1);
                sink.directive(flag == null ? "max-age" : flag.toLowerCase(Locale.ROOT), "", false);
            }
        }

        private static boolean isName(char c) {
            return c != ',' && c != '=' && c != ' ' && c != '\t' && c != '"';
        }

        private void skip() {
            while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
                at++;
            }
        }

        private String token() {
            int start = at;
            while (at < text.length() && text.charAt(at) != ',') {
                at++;
            }
            return text.substring(start, at).strip();
        }

        private String quoted() {
            StringBuilder value = new StringBuilder();
            at++;
            while (at < text.length() && text.charAt(at) != '"') {
                if (text.charAt(at) == '\\' && at + 1 < text.length()) {
                    at++;
                }
                value.append(text.charAt(at++));
            }
            at++;
            return value.toString();
        }

        /** Skips the rest of a malformed directive. */
        private void toComma() {
            while (at < text.length() && text.charAt(at) != ',') {
                if (text.charAt(at) == '"') {
                    quoted();
                } else {
                    at++;
                }
            }
            at++;
        }
    }
}
