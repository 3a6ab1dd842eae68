package io.weir.node.filter.auth;

import io.weir.node.filter.auth.token.SessionToken;
import io.weir.node.filter.auth.token.Sessions;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * OIDC cookies. {@code NAME} holds the session. Browsers limit a cookie to 4096 bytes, so a longer session starts with
 * {@code COUNT.} and continues in {@code NAME.1} and so on. {@code NAME-STATE} holds a login in progress. Immutable.
 */
final class LoginCookies {
    /** Leaves room for name and attributes within the browser limit. */
    static final int MAX_LENGTH = Sessions.MAX_PART_LENGTH;

    private static final int STATE_PART = 8;
    /** Sealed values are longer, so a backend's shorter cookie with such a name is forwarded. */
    private static final int MIN_STATE_LENGTH = 100;

    private final String session;

    LoginCookies(String session) {
        this.session = session;
    }

    /** Strips all login cookies, except the session if the policy forwards it. */
    void drop(FilterContext exchange, boolean keepsSession) {
        for (String name : Cookies.names(exchange.head(), session)) {
            boolean ofSession = name.length() == session.length() || isPart(name);
            if (ofSession ? !keepsSession : isOfLogin(exchange.head(), name)) {
                exchange.request().removeCookie(name);
            }
        }
    }

    private boolean isPart(String name) {
        return name.length() == session.length() + 2
                && name.charAt(session.length()) == '.'
                && Character.isDigit(name.charAt(session.length() + 1));
    }

    private boolean isOfLogin(RequestHead head, String name) {
        long value = Cookies.range(head, name);
        return name.length() == session.length() + 1 + STATE_PART
                && name.charAt(session.length()) == '-'
                && (int) value - (int) (value >>> 32) >= MIN_STATE_LENGTH;
    }

    /** The request's session, or null if absent or expired. */
    @Nullable
    SessionToken read(RequestHead head, Sessions sessions) {
        long range = Cookies.range(head, session);
        if (range < 0) {
            return null;
        }
        byte[] buffer = head.buffer();
        int start = (int) (range >>> 32);
        int end = (int) range;
        if (end - start > 1 && buffer[start + 1] == '.') {
            byte[] whole = joined(head, head.text(start, end));
            return sessions.open(Sha256.scratch(whole, 0, whole.length), whole, 0, whole.length);
        }
        return sessions.open(Sha256.scratch(buffer, start, end), buffer, start, end);
    }

    /** Opens a cookie value that has not been sent yet. */
    static @Nullable SessionToken open(String value, Sessions sessions) {
        byte[] whole = value.getBytes(StandardCharsets.ISO_8859_1);
        return sessions.open(Sha256.scratch(whole, 0, whole.length), whole, 0, whole.length);
    }

    private byte[] joined(RequestHead head, String first) {
        StringBuilder whole = new StringBuilder(first.substring(2));
        int count = Math.min(Character.digit(first.charAt(0), 10), Sessions.MAX_PARTS);
        for (int part = 1; part < count; part++) {
            String more = Cookies.value(head, session + "." + part);
            whole.append(more == null ? "" : more);
        }
        return whole.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Replaces the browser's session.
     *
     * @param value empty deletes it
     * @param attributes appended to each cookie
     * @param gone the attributes that delete a cookie
     */
    void write(FilterContext exchange, String value, String attributes, String gone) {
        int parts = (value.length() + MAX_LENGTH - 1) / MAX_LENGTH;
        String count = parts > 1 ? parts + "." : "";
        set(
                exchange,
                session,
                count + value.substring(0, Math.min(MAX_LENGTH, value.length())),
                parts,
                attributes,
                gone);
        for (int part = 1; part < parts; part++) {
            String piece = value.substring(part * MAX_LENGTH, Math.min((part + 1) * MAX_LENGTH, value.length()));
            set(exchange, session + "." + part, piece, parts, attributes, gone);
        }
        for (String name : Cookies.names(exchange.head(), session + ".")) {
            if (isPart(name) && Character.digit(name.charAt(name.length() - 1), 10) >= parts) {
                set(exchange, name, "", 0, attributes, gone);
            }
        }
    }

    private static void set(
            FilterContext exchange, String name, String value, int parts, String attributes, String gone) {
        exchange.response().addHeader("Set-Cookie", name + "=" + value + (parts == 0 ? gone : attributes));
    }
}
