package io.weir.node.dataplane.exchange;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A route's header edits and path rewrite, precomputed as bytes. Each loop makes one for each revision and {@link RoutePlan#hasShapeOf
 * shape of route}, while a request waits. Immutable.
 */
final class PreparedRoute {
    private static final HeaderName VIA = HeaderName.of("via");
    private static final Action.Mirror[] NO_MIRRORS = {};
    private static final HeaderName[] NO_NAMES = {};
    private static final byte[] NO_BYTES = {};
    private static final String TYPE = "Content-Type";

    final Optional<Route.Rewrite> rewrite;

    final byte[] requestLines;
    final byte[] requestLinesWithoutSecrets;
    final byte[] responseLines;

    /** The lines for local responses, which keep their own content type. */
    final byte[] ownResponseLines;

    /** Bits of {@link ForwardingHeaders} that edits override. */
    final int withheld;

    /** Whether responses get a {@code Via} header. */
    final boolean addsVia;

    final int prefixLength;
    final byte[] replacement;

    /** Replaces a path that has nothing after the prefix. */
    final byte[] wholeReplacement;

    /** Null unless the route redirects. */
    final @Nullable RedirectTemplate redirect;

    /** Null if URLs in responses are not rewritten. */
    final @Nullable LocationRewriter relocation;

    /** The {@code Host} for backends; null if the upstream decides. */
    final @Nullable String host;

    final byte[] fixedBody;
    final Action.Mirror[] mirrors;
    final Action.@Nullable Hedge hedge;
    private final HeaderName[] requestRemoved;

    /** The same, and with {@code _} for {@code -}: many backends read a client's {@code X_User} as {@code X-User}. */
    private final HeaderName[] requestLookalikes;

    private final HeaderName[] responseRemoved;
    private final HeaderName[] missingNames;
    private final byte[][] missingLines;
    private final @Nullable VaryLine vary;

    PreparedRoute(RoutePlan plan) {
        rewrite = plan.rewrite();
        hedge = plan.action() instanceof Action.Forward forward
                ? forward.hedge().orElse(null)
                : null;
        mirrors = plan.action() instanceof Action.Forward forward
                ? forward.mirrors().toArray(NO_MIRRORS)
                : NO_MIRRORS;
        requestRemoved = removed(plan.edits().request());
        requestLookalikes = requestRemoved.length == 0
                ? NO_NAMES
                : Stream.of(requestRemoved)
                        .map(name -> HeaderName.loose(name.toString()))
                        .toArray(HeaderName[]::new);
        requestLines = lines(
                new FieldEdits(
                        plan.edits().secrets().fill(plan.edits().request().set()),
                        plan.edits().request().add(),
                        List.of()),
                "");
        requestLinesWithoutSecrets = plan.edits().request().setsCredential()
                ? lines(plan.edits().request().withoutCredentials(), "")
                : requestLines;
        responseRemoved = removed(plan.edits().response());
        withheld = Stream.of(requestRemoved).mapToInt(ForwardingHeaders::bit).reduce(0, (a, b) -> a | b);
        addsVia = Stream.of(responseRemoved).noneMatch(VIA::equals);
        Map<String, String> missing = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        missing.putAll(plan.edits().missing());
        String varies = missing.remove("Vary");
        missingNames = missing.keySet().stream().map(HeaderName::of).toArray(HeaderName[]::new);
        missingLines = missing.entrySet().stream().map(PreparedRoute::line).toArray(byte[][]::new);
        responseLines = joined(lines(plan.edits().response(), ""), plan.edits().responseLines());
        ownResponseLines =
                joined(lines(plan.edits().response(), TYPE), plan.edits().responseLines());
        vary = varies == null ? null : ifAbsent(new VaryLine(varies));
        fixedBody = plan.action() instanceof Action.Respond fixed ? bytes(fixed.body()) : NO_BYTES;
        prefixLength = rewrite.map(rule -> bytes(rule.barePrefix()).length).orElse(0);
        replacement = rewrite.map(rule -> bytes(rule.bareReplacement())).orElse(NO_BYTES);

        wholeReplacement =
                bytes(rewrite.map(rule -> rule.apply(rule.barePrefix())).orElse(""));
        redirect = plan.action() instanceof Action.Redirect to ? new RedirectTemplate(to) : null;
        host = plan.action() instanceof Action.Forward forward ? forward.host().orElse(null) : null;
        boolean replacesHost = host != null
                || Stream.of(plan.targets().upstreams())
                        .anyMatch(upstream -> upstream.model().replacesHost());
        relocation = LocationRewriter.of(rewrite.orElse(Route.Rewrite.identity(replacesHost)));
    }

    /** Includes the headers to set, which are removed first. */
    private static HeaderName[] removed(FieldEdits edits) {
        if (edits.remove().isEmpty() && edits.set().isEmpty()) {
            return NO_NAMES;
        }
        return Stream.concat(edits.remove().stream(), edits.set().keySet().stream())
                .map(HeaderName::of)
                .distinct()
                .toArray(HeaderName[]::new);
    }

    private @Nullable VaryLine ifAbsent(VaryLine line) {
        return line.isPresent(responseLines, responseLines.length) ? null : line;
    }

    private static byte[] joined(byte[] first, byte[] second) {
        if (second.length == 0) {
            return first;
        }
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private static byte[] lines(FieldEdits edits, String without) {
        if (edits.set().isEmpty() && edits.add().isEmpty()) {
            return NO_BYTES;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Stream.concat(edits.set().entrySet().stream(), edits.add().entrySet().stream())
                .filter(edit -> !edit.getKey().equalsIgnoreCase(without))
                .forEach(edit -> out.writeBytes(line(edit)));
        return out.toByteArray();
    }

    private static byte[] line(Map.Entry<String, String> edit) {
        return bytes(edit.getKey() + ": " + edit.getValue() + "\r\n");
    }

    private static byte[] bytes(String text) {
        return text.isEmpty() ? NO_BYTES : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Request headers that edits remove or replace. Must not be modified. */
    HeaderName[] requestRemoved() {
        return requestRemoved;
    }

    boolean removesFromRequest(byte[] buffer, HeaderTable fields, int field) {
        return removes(requestLookalikes, buffer, fields, field);
    }

    boolean removesFromResponse(byte[] buffer, HeaderTable fields, int field) {
        return removes(responseRemoved, buffer, fields, field);
    }

    /**
     * Writes the default headers that the response lacks.
     *
     * @param fields null if it has no headers
     * @param extra other lines being added
     */
    void addMissing(HeadBuffer out, byte[] buffer, @Nullable HeaderTable fields, byte[] extra, int extraLength) {
        VaryLine line = vary;
        if (line != null
                && (fields == null || !line.isPresent(buffer, fields))
                && !line.isPresent(extra, extraLength)) {
            line.write(out);
        }
        for (int i = 0; i < missingNames.length; i++) {
            if (fields == null || !has(buffer, fields, missingNames[i])) {
                out.add(missingLines[i]);
            }
        }
    }

    private static boolean has(byte[] buffer, HeaderTable fields, HeaderName name) {
        for (int field = 0; field < fields.count(); field++) {
            if (name.matches(buffer, fields.nameStart(field), fields.nameEnd(field))) {
                return true;
            }
        }
        return false;
    }

    private static boolean removes(HeaderName[] names, byte[] buffer, HeaderTable fields, int field) {
        for (HeaderName name : names) {
            if (name.matches(buffer, fields.nameStart(field), fields.nameEnd(field))) {
                return true;
            }
        }
        return false;
    }

    /** A {@code Vary} value (RFC 9110 §12.5.5) added to all responses of a route, unless already present. Immutable. */
    private static final class VaryLine {
        private static final HeaderName VARY = HeaderName.of("vary");
        private static final byte[] BEGIN = Octets.ascii("Vary: ");

        private final byte[] name;
        private final byte[] lower;

        /** @param name a request header name */
        VaryLine(String name) {
            this.name = Octets.ascii(name);
            this.lower = Octets.ascii(name.toLowerCase(Locale.ROOT));
        }

        void write(HeadBuffer out) {
            out.add(BEGIN).add(name).line();
        }

        /** Whether the head already has this value or {@code Vary: *}. */
        boolean isPresent(byte[] buffer, HeaderTable fields) {
            for (int field = 0; field < fields.count(); field++) {
                if (VARY.matches(buffer, fields.nameStart(field), fields.nameEnd(field))
                        && names(buffer, fields.valueStart(field), fields.valueEnd(field))) {
                    return true;
                }
            }
            return false;
        }

        /** Whether the CRLF-terminated lines already have this value. */
        boolean isPresent(byte[] lines, int length) {
            int start = 0;
            for (int at = 0; at < length; at++) {
                if (lines[at] == '\n') {
                    int behind = start + VARY.length();
                    if (behind < at
                            && lines[behind] == ':'
                            && VARY.matches(lines, start, behind)
                            && names(lines, behind + 1, at - 1)) {
                        return true;
                    }
                    start = at + 1;
                }
            }
            return false;
        }

        private boolean names(byte[] value, int from, int end) {
            int start = from;
            for (int at = from; at <= end; at++) {
                if (at == end || value[at] == ',') {
                    int last = at;
                    while (start < last && isSpace(value[start])) {
                        start++;
                    }
                    while (last > start && isSpace(value[last - 1])) {
                        last--;
                    }
                    if (Octets.equalsIgnoreCase(value, start, last, lower)
                            || last - start == 1 && value[start] == '*') {
                        return true;
                    }
                    start = at + 1;
                }
            }
            return false;
        }

        private static boolean isSpace(byte b) {
            return b == ' ' || b == '\t';
        }
    }
}
