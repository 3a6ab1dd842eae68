package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.decide.RedirectTarget;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.RoutePlan;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a request keeps when backends hand it over to internal routes with {@code X-Accel-Redirect}: its head and its route for the
 * record, and some headers for the response. One exchange; confined to its loop.
 */
final class InternalRedirect {
    static final int MAX_REDIRECTS = 10;

    private static final HeaderName REDIRECT = HeaderName.of("x-accel-redirect");
    private static final String CONTENT_TYPE = "content-type";

    /** With {@code Set-Cookie}, these are the headers that nginx keeps. */
    private static final Set<String> KEPT =
            Set.of(CONTENT_TYPE, "content-disposition", "cache-control", "expires", "accept-ranges");

    /** The client's headers that describe its body, or could cause another redirect. */
    private static final Pattern DROPPED = Pattern.compile(
            "content-(length|type|encoding)|transfer-encoding|expect|x.accel.(redirect|mapping)|x.sendfile.type");

    private static final Set<String> REPEATABLE = Set.of("set-cookie", "vary");

    /** The route that the client has asked for. */
    final RoutePlan route;

    private final byte[] clientHead;
    private final ParsedRequest client = new ParsedRequest(0);

    /** Lines of the backends, which replace those of a successful response. */
    private final List<String> replacing = new ArrayList<>();

    /** Cookies, and the lines of the earlier routes' policies. Every response gets them. */
    private final List<String> added = new ArrayList<>();

    private int redirects;

    InternalRedirect(ParsedRequest request, RoutePlan route) {
        this.route = route;
        String query = request.hasQuery() ? "?" + request.text(request.queryStart(), request.queryEnd()) : "";
        clientHead = head(request, request.methodText(), request.sentPath() + query, _ -> true);
        RequestParser.acceptingHiddenParents(client).parseWhole(clientHead);
        client.from(request);
        client.locateAs(request);
    }

    static boolean isRequested(ParsedResponse head) {
        return !targets(head).isEmpty();
    }

    private static List<String> targets(ParsedResponse head) {
        HeaderTable fields = head.headers();
        List<String> values = new ArrayList<>(0);
        for (int field = 0; field < fields.count(); field++) {
            if (REDIRECT.matches(head.buffer(), fields.nameStart(field), fields.nameEnd(field))
                    && fields.valueStart(field) < fields.valueEnd(field)) {
                values.add(Octets.latin1(head.buffer(), fields.valueStart(field), fields.valueEnd(field)));
            }
        }
        return values;
    }

    boolean isExhausted() {
        return redirects > MAX_REDIRECTS;
    }

    /**
     * Takes what is kept of a backend's response, and of what the policies have added to it.
     *
     * @return the head of the internal request; empty if the target is not valid
     */
    Optional<byte[]> take(ParsedResponse head, ResponseChanges changes) {
        redirects++;
        List<String> lines = lines(head);
        replace(replacing, select(lines, KEPT::contains));
        replace(
                added,
                Octets.latin1(changes.extraLines(), 0, changes.extraLength())
                        .lines()
                        .toList());
        added.addAll(select(lines, "set-cookie"::equals));
        if (changes.sessionCookie != null) {
            added.add("Set-Cookie: " + changes.sessionCookie);
        }
        List<String> targets = targets(head);
        String method = client.method() == Method.HEAD ? "HEAD" : "GET";
        return (targets.size() == 1 ? RedirectTarget.of(targets.getFirst()) : Optional.<String>empty())
                .map(target -> head(client, method, target, this::isForwarded));
    }

    private static void replace(List<String> lines, List<String> newer) {
        Set<String> names = names(newer);
        lines.removeIf(line -> names.contains(name(line)) && !REPEATABLE.contains(name(line)));
        lines.addAll(newer);
    }

    /** Replaces the head that the exchange works with. Returns whether the new one is well-formed. */
    boolean load(byte[] head, RequestParser parser, ParsedRequest request) {
        parser.clear();
        boolean parsed = parser.parseWhole(head);
        request.from(client);
        request.locateAs(client);
        return parsed;
    }

    /** Puts the client's head back. */
    void restore(RequestParser parser, ParsedRequest request) {
        load(clientHead, parser, request);
    }

    /**
     * The internal route's response with the kept headers. An error keeps its own, so that it is not cached or saved as the file.
     *
     * @param forwarded whether it is from an upstream, whose type of the content then wins
     */
    ParsedResponse amend(ParsedResponse head, boolean forwarded) {
        if (head.status() >= 400 || head.status() == 101) {
            return head;
        }
        List<String> lines = new ArrayList<>(lines(head));
        boolean hasType = forwarded && names(lines).contains(CONTENT_TYPE);
        replace(lines, select(replacing, name -> !hasType || !name.equals(CONTENT_TYPE)));
        lines.add(
                0, Octets.latin1(head.buffer(), 0, head.headers().lineStart(0)).strip());
        byte[] bytes = (String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
        ParsedResponse amended = new ParsedResponse();
        return amended.parse(bytes, bytes.length) > 0 ? amended : head;
    }

    /** Adds the cookies to the head in {@code out}, and those lines of earlier policies that it lacks. */
    void addLines(HeadBuffer out) {
        Set<String> present = names(
                Octets.latin1(out.bytes(), 0, out.length()).lines().skip(1).toList());
        select(added, name -> REPEATABLE.contains(name) || !present.contains(name))
                .forEach(line -> out.add(line).line());
    }

    /** Whether the internal request has the client's header with this name. */
    private boolean isForwarded(String name) {
        if (name.equals("accept-encoding")) {
            // The internal route decides about compression before its response gets the kept headers.
            return select(replacing, "cache-control"::equals).stream()
                    .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains("no-transform"));
        }
        return !DROPPED.matcher(name).matches();
    }

    private static byte[] head(ParsedRequest request, String method, String target, Predicate<String> byName) {
        StringBuilder head = new StringBuilder(method + " " + target + (request.http10() ? " HTTP/1.0" : " HTTP/1.1"));
        head.append("\r\nHost: ").append(request.text(request.authorityStart(), request.authorityEnd()));
        HeaderTable fields = request.headers();
        for (int field = 0; field < fields.count(); field++) {
            String line = request.text(fields.nameStart(field), fields.valueEnd(field));
            if (fields.known(field) != KnownHeader.HOST && byName.test(name(line))) {
                head.append("\r\n").append(line);
            }
        }
        return head.append("\r\n\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static List<String> lines(ParsedResponse head) {
        return Octets.latin1(
                        head.buffer(),
                        head.headers().lineStart(0),
                        head.headers().end())
                .lines()
                .toList();
    }

    private static List<String> select(List<String> lines, Predicate<String> byName) {
        return lines.stream().filter(line -> byName.test(name(line))).toList();
    }

    private static Set<String> names(List<String> lines) {
        return lines.stream().map(InternalRedirect::name).collect(Collectors.toSet());
    }

    private static String name(String line) {
        return line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT);
    }
}
