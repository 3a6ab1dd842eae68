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
 * The cookies of logins: {@code NAME} has the session, and begins with {@code COUNT.} when {@code NAME.1} and the following
 * ones have the rest of it, because browsers keep 4096 bytes of each. {@code NAME-STATE} is a login under way. Immutable.
 */
final class LoginCookies {
    /** With name and attributes within what browsers keep. */
    static final int MAX_LENGTH = Sessions.MAX_PART_LENGTH;

    private static final int STATE_PART = 8;
    /** What is sealed is longer: a backend's own cookie of such a name passes. */
    private static final int MIN_STATE_LENGTH = 100;

    private final String session;

    LoginCookies(String session) {
        this.session = session;
    }

    /** None of them is forwarded, but the session where the policy wants it. */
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

    /** The session that a request has, or null when it has none, or one that is over. */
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

    /** The session of a value that is yet to be sent. */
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
     * Gives the browser a session in place of the one it had.
     *
     * @param value empty: none
     * @param attributes behind each cookie
     * @param gone the same for a cookie that is to be forgotten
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
