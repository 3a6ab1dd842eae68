package io.weir.node.issuer.decide;

import io.weir.protocol.http.Octets;
import io.weir.protocol.http.value.QueryBytes;
import io.weir.protocol.http.value.Unicode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request for a token by client credentials (RFC 6749 §4.4.2).
 *
 * @param clientIds the possible readings of the client id
 * @param secrets those of the secret; empty if the client did not authenticate
 * @param scopes empty for all
 * @param resources RFC 8707 §2; empty for all
 */
public record TokenRequest(Set<String> clientIds, List<byte[]> secrets, List<String> scopes, List<String> resources) {
    private static final String BASIC = "Basic ";
    private static final List<String> SINGLE = List.of("grant_type", "client_id", "client_secret", "scope");

    /** With more, the token would not fit in the headers that servers accept. */
    private static final int MAX_SCOPE_LENGTH = 4_096;

    /** A response with status 400 (RFC 6749 §5.2). Its message never has text of the client. */
    public static final class Rejection extends Exception {
        private static final long serialVersionUID = 1L;
        public final String error;

        Rejection(String error, String description) {
            super(description, null, false, false);
            this.error = error;
        }
    }

    /** @param authorization the header; null if there is none */
    public static TokenRequest read(@Nullable String authorization, byte[] body) throws Rejection {
        Map<String, List<byte[]>> form = form(body);
        for (String name : SINGLE) {
            if (form.getOrDefault(name, List.of()).size() > 1) {
                throw new Rejection("invalid_request", "The parameter " + name + " is repeated.");
            }
        }
        List<String> grant = texts(form, "grant_type");
        if (grant.isEmpty()) {
            throw new Rejection("invalid_request", "The body has no grant_type; expected client_credentials.");
        }
        if (!grant.getFirst().equals("client_credentials")) {
            throw new Rejection("unsupported_grant_type", "The only grant_type is client_credentials.");
        }
        List<String> scopes = texts(form, "scope").stream()
                .flatMap(text -> Stream.of(text.split(" ", -1)))
                .filter(scope -> !scope.isEmpty())
                .distinct()
                .toList();
        TokenRequest posted = new TokenRequest(
                Set.copyOf(texts(form, "client_id").stream()
                        .map(Unicode::normalize)
                        .toList()),
                form.getOrDefault("client_secret", List.of()),
                scopes,
                texts(form, "resource"));
        return authorization != null && authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? posted.withBasic(authorization.substring(BASIC.length()).strip())
                : posted;
    }

    /** RFC 6749 §2.3.1 requires form encoding within Basic. Many clients leave it out, and some then use ISO 8859-1. */
    private TokenRequest withBasic(String base64) throws Rejection {
        if (!secrets.isEmpty()) {
            throw new Rejection("invalid_request", "Send the secret in Authorization or in the body, not in both.");
        }
        byte[] pair = base64(base64);
        int colon = Octets.indexOf(pair, ':', 0, pair.length);
        if (colon == pair.length) {
            throw new Rejection(
                    "invalid_request", "Authorization is malformed; expected Basic and ID:SECRET in base64.");
        }
        Set<String> ids = new HashSet<>();
        ids.add(Unicode.normalize(utf8(decode(pair, 0, colon))));
        ids.add(Unicode.normalize(utf8(Arrays.copyOf(pair, colon))));
        ids.add(Octets.latin1(pair, 0, colon));
        if (!clientIds.isEmpty() && !ids.containsAll(clientIds)) {
            throw new Rejection("invalid_request", "Authorization and client_id name different clients.");
        }
        byte[] decoded = decode(pair, colon + 1, pair.length);
        byte[] plain = Arrays.copyOfRange(pair, colon + 1, pair.length);
        return new TokenRequest(
                clientIds.isEmpty() ? ids : clientIds,
                Arrays.equals(decoded, plain) ? List.of(plain) : List.of(decoded, plain),
                scopes,
                resources);
    }

    /** The scopes of the token, separated by spaces. */
    public String grantedScope(Collection<String> ofKey) throws Rejection {
        if (!ofKey.containsAll(scopes)) {
            throw new Rejection(
                    "invalid_scope",
                    "The key does not have all of these scopes. Without scope, the token gets those of the key.");
        }
        String granted =
                String.join(" ", scopes.isEmpty() ? ofKey.stream().sorted().toList() : scopes);
        if (granted.length() > MAX_SCOPE_LENGTH) {
            throw new Rejection("invalid_scope", "Request scopes of at most " + MAX_SCOPE_LENGTH + " characters.");
        }
        return granted;
    }

    /** RFC 9068 §3. */
    public List<String> grantedAudience(List<String> ofEndpoint) throws Rejection {
        if (!ofEndpoint.containsAll(resources)) {
            throw new Rejection("invalid_target", "The resource is not an audience of this endpoint.");
        }
        return resources.isEmpty() ? ofEndpoint : resources.stream().distinct().toList();
    }

    /** A parameter without a value counts as omitted (RFC 6749 §3.2). */
    private static Map<String, List<byte[]>> form(byte[] body) {
        Map<String, List<byte[]>> form = new HashMap<>();
        int start = 0;
        while (start < body.length) {
            int end = Octets.indexOf(body, '&', start, body.length);
            int equals = Octets.indexOf(body, '=', start, end);
            if (equals + 1 < end) {
                form.computeIfAbsent(utf8(decode(body, start, equals)), _ -> new ArrayList<>())
                        .add(decode(body, equals + 1, end));
            }
            start = end + 1;
        }
        return form;
    }

    private static List<String> texts(Map<String, List<byte[]>> form, String name) {
        return form.getOrDefault(name, List.of()).stream()
                .map(TokenRequest::utf8)
                .toList();
    }

    private static byte[] decode(byte[] buffer, int start, int end) {
        byte[] decoded = new byte[end - start];
        return Arrays.copyOf(decoded, QueryBytes.decode(buffer, start, end, decoded));
    }

    private static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            return new byte[0];
        }
    }

    private static String utf8(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
