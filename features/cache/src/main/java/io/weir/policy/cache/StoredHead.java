package io.weir.policy.cache;

import io.weir.policy.cache.decide.CacheControl;
import io.weir.policy.cache.decide.CacheFreshness;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.value.ConditionalRequests;
import io.weir.protocol.http.value.HttpDate;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * A stored response head with its parsed directives, without hop-by-hop headers and those that directives exclude (RFC
 * 9111 §3.1).
 *
 * @param nowSeconds the wall-clock arrival time
 * @param targeted whether {@code CDN-Cache-Control} replaced {@code Cache-Control}
 * @param etag empty if none
 */
record StoredHead(
        int status,
        String reason,
        List<Line> lines,
        long nowSeconds,
        CacheControl control,
        boolean targeted,
        CacheFreshness.Times times,
        String etag) {
    private static final Set<String> NEVER = Set.of(
            "age",
            "content-length",
            "x-request-id",
            "proxy-authenticate",
            "proxy-authentication-info",
            "proxy-authorization");
    /** A 304 leaves the stored body unchanged, so it cannot update the headers that describe its bytes (§3.2). */
    private static final Set<String> NOT_MERGED = Set.of("content-encoding", "content-range", "content-length");

    /** Caching headers meant for all recipients, which {@code Connection} must not name (RFC 9110 §7.6.1). */
    private static final Set<String> END_TO_END = Set.of("cache-control", "cdn-cache-control", "vary");

    private static final String ANYTHING = "*";
    /** With more Vary headers, hits would be too unlikely. */
    static final int MAX_VARY = 16;

    /** A header. */
    record Line(String name, String value) {
        boolean is(String lower) {
            return name.equalsIgnoreCase(lower);
        }
    }

    static StoredHead of(ParsedResponse head, long nowSeconds) {
        HeaderTable fields = head.headers();
        List<Line> lines = new ArrayList<>(fields.count());
        for (int field = 0; field < fields.count(); field++) {
            if (KnownHeader.isHopByHop(fields.known(field))) {
                continue;
            }
            String name = Octets.latin1(head.buffer(), fields.nameStart(field), fields.nameEnd(field));
            if (!fields.isNamedByConnection(field)) {
                lines.add(
                        new Line(name, Octets.latin1(head.buffer(), fields.valueStart(field), fields.valueEnd(field))));
            } else if (END_TO_END.contains(name.toLowerCase(Locale.ROOT))) {
                lines.add(new Line("Vary", ANYTHING)); // uncacheable: a dropped caching header cannot be honored later
            }
        }
        return of(head.status(), Octets.latin1(head.buffer(), head.reasonStart(), head.reasonEnd()), lines, nowSeconds);
    }

    private static StoredHead of(int status, String reason, List<Line> lines, long nowSeconds) {
        CacheControl own = targetedControl(lines);
        CacheControl control = own == null ? CacheControl.parse(joined(lines, "cache-control")) : own;
        long expiry = HttpDate.parse(joined(lines, "expires"), nowSeconds);
        CacheFreshness.Times times = new CacheFreshness.Times(
                HttpDate.parse(joined(lines, "date"), nowSeconds),
                expiry == HttpDate.NONE && has(lines, "expires") ? 0 : expiry,
                HttpDate.parse(joined(lines, "last-modified"), nowSeconds));
        return new StoredHead(status, reason, lines, nowSeconds, control, own != null, times, joined(lines, "etag"));
    }

    private static @org.jspecify.annotations.Nullable CacheControl targetedControl(List<Line> lines) {
        String text = joined(lines, "cdn-cache-control");
        return text.isEmpty() ? null : CacheControl.parseCdn(text);
    }

    private static boolean has(List<Line> lines, String name) {
        return lines.stream().anyMatch(line -> line.is(name));
    }

    private static String joined(List<Line> lines, String name) {
        StringBuilder all = new StringBuilder();
        for (Line line : lines) {
            if (line.is(name)) {
                all.append(all.isEmpty() ? "" : ", ").append(line.value);
            }
        }
        return all.toString();
    }

    /** The header's comma-joined values; empty if absent. */
    String header(String name) {
        return joined(lines, name);
    }

    /** Removes a header that did not come from the backend. */
    StoredHead without(String name) {
        List<Line> left = lines.stream().filter(line -> !line.is(name)).toList();
        return new StoredHead(status, reason, left, nowSeconds, control, targeted, times, etag);
    }

    boolean has(String name) {
        return has(lines, name);
    }

    /**
     * Whether a 304 is about this response (§4.3.4). nginx weakens the tag of a response that it compresses, but not
     * that of its 304. The same modification date then identifies the response, if it is strong (RFC 9110 §8.8.2.2).
     */
    boolean isConfirmedBy(StoredHead confirmation) {
        long modified = times.lastModified();
        return ConditionalRequests.isConfirmed(confirmation.validators(), validators())
                || etag.equals("W/" + confirmation.etag)
                        && modified != HttpDate.NONE
                        && modified == confirmation.times.lastModified()
                        && modified < date();
    }

    /**
     * Applies the headers of a 304 (§4.3.4). A missing date means now. {@code Vary} only grows, because the stored body
     * still depends on the headers that selected it, and a 304 often names only some of them.
     */
    StoredHead merged(StoredHead confirmation) {
        List<Line> merged = new ArrayList<>();
        for (Line line : lines) {
            if (!line.is("date") && (line.is("vary") || !isTaken(line) || !confirmation.has(line.name))) {
                merged.add(line);
            }
        }
        for (Line line : confirmation.lines) {
            if (line.is("vary") ? !vary().containsAll(confirmation.vary()) : isTaken(line)) {
                merged.add(line);
            }
        }
        return of(status, reason, merged, confirmation.nowSeconds);
    }

    /** A stored tag stays as weak or strong as it came with the body. */
    private boolean isTaken(Line line) {
        return line.is("etag") ? etag.isEmpty() : !NOT_MERGED.contains(line.name.toLowerCase(Locale.ROOT));
    }

    /** Adds the cookies of a 304, and its headers that directives exclude from storage. */
    StoredHead withPersonalHeadersOf(StoredHead confirmation) {
        List<Line> all = new ArrayList<>(lines);
        for (Line line : confirmation.lines) {
            String name = line.name.toLowerCase(Locale.ROOT);
            if ((name.equals("set-cookie") || isTakenOut(name) && !NEVER.contains(name)) && !has(name)) {
                all.add(line);
            }
        }
        return new StoredHead(status, reason, all, nowSeconds, control, targeted, times, etag);
    }

    /** Lower-case, sorted and distinct. Contains {@code *} also if Vary is malformed, too long or excluded from storage. */
    List<String> vary() {
        TreeSet<String> names = new TreeSet<>();
        if (isTakenOut("vary") && has("vary")) {
            names.add(ANYTHING);
        }
        for (String name : header("vary").toLowerCase(Locale.ROOT).split(",", -1)) {
            if (!name.isBlank()) {
                names.add(isToken(name.strip()) ? name.strip() : ANYTHING);
            }
        }
        return names.size() > MAX_VARY ? List.of(ANYTHING) : List.copyOf(names);
    }

    private static boolean isToken(String name) {
        return name.chars().allMatch(c -> c < 128 && Octets.isToken((byte) c));
    }

    List<String> tags() {
        List<String> tags = new ArrayList<>();
        for (String tag : (header("cache-tag") + " " + header("surrogate-key")).split("[, \\t]+")) {
            if (!tag.isEmpty()) {
                tags.add(tag);
            }
        }
        return List.copyOf(tags);
    }

    /** Whether both have the same status and the same caching directives. */
    boolean isCachedLike(StoredHead other) {
        return status == other.status && control.equals(other.control) && times.expires() == other.times.expires();
    }

    /** Whether it has an {@code Expires} that applies. */
    boolean expires() {
        return times.expires() != HttpDate.NONE && !targeted;
    }

    /** Whether it has a {@code Set-Cookie} that no directive excludes. */
    boolean setsCookie() {
        return !isTakenOut("set-cookie") && has("set-cookie");
    }

    private boolean isTakenOut(String name) {
        return NEVER.contains(name)
                || control.noCacheFields().contains(name)
                || control.privateFields().contains(name);
    }

    /** A 304 stands for a successful response (RFC 9110 §13.2.1), so it cannot confirm an error or a redirect. */
    boolean canBeRevalidated() {
        return status / 100 == 2 && hasValidator();
    }

    private boolean hasValidator() {
        return !etag.isEmpty() || times.lastModified() != HttpDate.NONE;
    }

    /** Whether both have the same strong validator, so that their bytes can be combined (RFC 9110 §8.8.2.2, §8.8.3.2). */
    boolean isSameAs(StoredHead other) {
        return status == other.status && hasValidator() && isNamedBy(other) && other.isNamedBy(this);
    }

    private boolean isNamedBy(StoredHead other) {
        String validator = other.etag.isEmpty() ? other.header("last-modified") : other.etag;
        return ConditionalRequests.matchesIfRange(validator, other.times.lastModified(), validators());
    }

    /** The date, or when it arrived. */
    long date() {
        return times.date() == HttpDate.NONE ? nowSeconds : times.date();
    }

    ConditionalRequests.Validators validators() {
        return new ConditionalRequests.Validators(etag, times.lastModified(), date());
    }

    /** The head to store: with the body length and without excluded headers. */
    StoredHead kept(long length) {
        List<Line> kept = new ArrayList<>();
        for (Line line : lines) {
            if (!isTakenOut(line.name.toLowerCase(Locale.ROOT))) {
                kept.add(line);
            }
        }
        if (header("date").isEmpty()) {
            kept.add(new Line("Date", HttpDate.format(nowSeconds))); // RFC 9110 §6.6.1
        }
        if (status != 204) {
            kept.add(new Line("Content-Length", Long.toString(length)));
        }
        return new StoredHead(status, reason, List.copyOf(kept), nowSeconds, control, targeted, times, etag);
    }

    byte[] bytes() {
        return bytes(status, reason, lines);
    }

    static byte[] bytes(int status, String reason, List<Line> lines) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(256);
        write(out, "HTTP/1.1 " + status + " " + reason + "\r\n");
        for (Line line : lines) {
            write(out, line.name + ": " + line.value + "\r\n");
        }
        write(out, "\r\n");
        return out.toByteArray();
    }

    private static void write(ByteArrayOutputStream out, String text) {
        out.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
