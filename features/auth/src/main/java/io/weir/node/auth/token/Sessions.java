package io.weir.node.auth.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.util.Base64URL;
import io.weir.config.model.Credential;
import io.weir.config.model.Glob;
import io.weir.node.auth.decide.SessionTimeouts;
import io.weir.node.secrets.Sealer;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Client-side sessions. The cookie holds the login time, the last use and the required claims, sealed with a
 * cluster-wide key. Thread-safe, never blocks.
 */
public final class Sessions {
    /** Name of the claim with the session's own id. */
    static final String ID = "weir-session";

    private static final String PURPOSE = "oidc-session";
    /** How long a session keeps its old claims while the issuer is unavailable. */
    private static final long WITHOUT_ISSUER_SECONDS = 3_600;

    /** An access token is refreshed this long before it expires, so that it is still valid at the backend. */
    private static final long ACCESS_MARGIN_SECONDS = 30;
    /** RFC 6749 §A.12. */
    private static final Pattern ACCESS_TOKEN = Pattern.compile("[\\x20-\\x7e]+");

    private static final Pattern SECONDS = Pattern.compile("([1-9][0-9]{0,9})(\\.[0-9]+)?");

    private static final int REMEMBERED = TokenCache.sizeForHeap(16 * 1024);
    private static final int LONG_REMEMBERED = 512;
    /** Browsers keep cookies of 4096 bytes, with name and attributes. */
    public static final int MAX_PART_LENGTH = 3_900;

    /** The default head limit is 32 KiB, and requests have other headers too. */
    public static final int MAX_PARTS = 4;

    private static final int MAX_LENGTH = MAX_PARTS * MAX_PART_LENGTH;
    private static final int MAX_UNPACKED_BYTES = 256 * 1024;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Sealer sealing;
    private final SessionTimeouts terms;
    private final TokenClock clock;
    private final long refreshSeconds;
    private final Optional<String> accessTokenHeader;
    private final ProviderSessions provider;
    private final ClaimSelection selection;
    /** When this node loaded the policy, in Unix seconds. */
    private final long loaded;
    /** Binds sealed cookies to this policy. */
    private final String name;

    private final TokenCache<SessionToken> remembered = new TokenCache<>(REMEMBERED);
    /** Sessions with hundreds of groups, some 100 KB each. */
    private final TokenCache<SessionToken> rememberedLong = new TokenCache<>(LONG_REMEMBERED);

    /** Retained while a session token or an open connection refers to them. */
    private final Cache<String, SessionToken.Use> uses =
            Caffeine.newBuilder().weakValues().build();

    Sessions(Credential.Oidc policy, Sealer sealing, TokenClock clock) {
        this.sealing = sealing;
        this.clock = clock;
        this.terms = new SessionTimeouts(
                policy.session().lifetime().toSeconds(), policy.session().idle().toSeconds());
        this.refreshSeconds =
                policy.session().refresh().map(Duration::toSeconds).orElse(Long.MAX_VALUE);
        this.accessTokenHeader = policy.accessTokenHeader();
        this.provider = new ProviderSessions(policy);
        this.selection = ClaimSelection.of(policy);
        this.loaded = clock.seconds();
        this.name = policy.issuer() + " " + policy.clientId() + " "
                + policy.session().cookie();
    }

    /**
     * Opens a cookie value; null if it is invalid or expired.
     *
     * @param hash its SHA-256; copied
     */
    public @Nullable SessionToken open(byte[] hash, byte[] buffer, int start, int end) {
        TokenCache<SessionToken> table = end - start > MAX_PART_LENGTH ? rememberedLong : remembered;
        SessionToken known = table.find(hash);
        if (known != null) {
            return known.isValidAt(clock.seconds()) ? known : null;
        }
        byte[] opened = end - start > MAX_LENGTH ? null : unsealed(buffer, start, end);
        Map<String, Object> session = opened == null ? null : StrictJson.object(unpack(opened));
        return session == null ? null : remember(hash.clone(), session, table);
    }

    private byte @Nullable [] unsealed(byte[] buffer, int start, int end) {
        try {
            byte[] sealed = Base64.getUrlDecoder().decode(Arrays.copyOfRange(buffer, start, end));
            return sealing.open(PURPOSE, name, sealed);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    @SuppressWarnings("unchecked") // JSON object keys are strings.
    private @Nullable SessionToken remember(byte[] hash, Map<String, Object> session, TokenCache<SessionToken> table) {
        if (!(session.get("id") instanceof String id)
                || !(session.get("started") instanceof Number started)
                || !(session.get("seen") instanceof Number seen)
                || !(session.get("claims") instanceof Map<?, ?> claims)) {
            return null;
        }
        SessionToken.Grant grant = grant(session);
        if (lacksAccessToken(grant)) {
            return null;
        }
        Optional<ClaimSelection> selected = ClaimSelection.read(session.get("selected"));
        // A later login was completed by another policy with the same cookie. Ending it would make the browser loop.
        if (selected.isPresent() && !selection.isWithin(selected.get()) && started.longValue() < loaded) {
            return null;
        }
        long end = terms.end(started.longValue(), seen.longValue());
        if (grant.checked() > 0 && grant.refreshToken().isEmpty()) {
            end = Math.min(end, refreshDue(grant));
        }
        Map<String, Object> all = new HashMap<>((Map<String, Object>) claims);
        all.put(ID, id);
        SessionToken token = new SessionToken(
                hash,
                id,
                started.longValue(),
                seen.longValue(),
                end,
                all,
                uses.get(id, _ -> new SessionToken.Use()),
                grant,
                new SessionToken.Login(
                        Claims.text(session, "state"), Claims.text(session, "page"), Claims.text(session, "id-token")),
                accessTokenLine(grant),
                provider.names(all),
                new SessionToken.Selected(
                        selected, selected.map(selection::knownGroups).orElse(selection.groups())));
        long now = clock.seconds();
        if (!token.isValidAt(now)) {
            return null;
        }
        table.put(token, now);
        return token;
    }

    /** Sessions created before refresh was enabled have no grant. */
    private SessionToken.Grant grant(Map<String, Object> session) {
        return session.get("checked") instanceof Number checked && session.get("refresh") instanceof String token
                ? new SessionToken.Grant(
                        checked.longValue(),
                        token,
                        Claims.text(session, "access"),
                        session.get("access-end") instanceof Number end ? end.longValue() : Long.MAX_VALUE)
                : SessionToken.Grant.NONE;
    }

    /**
     * What the policy needs of a token response (RFC 6749 §5.1).
     *
     * @param refreshToken stays in use unless the response has a new one
     */
    SessionToken.Grant granted(Map<String, Object> response, String refreshToken) {
        if (refreshSeconds == Long.MAX_VALUE && accessTokenHeader.isEmpty()) {
            return SessionToken.Grant.NONE;
        }
        long now = clock.seconds();
        String next = Claims.text(response, "refresh_token");
        String access = Claims.text(response, "access_token");
        Matcher lifetime = SECONDS.matcher(Claims.text(response, "expires_in"));
        return new SessionToken.Grant(
                now,
                next.isEmpty() ? refreshToken : next,
                accessTokenHeader.isPresent() && ACCESS_TOKEN.matcher(access).matches() ? access : "",
                lifetime.matches() ? now + Long.parseLong(lifetime.group(1)) : Long.MAX_VALUE);
    }

    boolean lacksAccessToken(SessionToken.Grant grant) {
        return accessTokenHeader.isPresent() && grant.accessToken().isEmpty();
    }

    private byte[] accessTokenLine(SessionToken.Grant grant) {
        return accessTokenHeader
                .map(header -> header + (header.equalsIgnoreCase("Authorization") ? ": Bearer " : ": ")
                        + grant.accessToken() + "\r\n")
                .orElse("")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** When the claims are too old or the forwarded access token is about to expire, in Unix seconds. */
    private long refreshDue(SessionToken.Grant grant) {
        long claims = refreshSeconds == Long.MAX_VALUE ? Long.MAX_VALUE : grant.checked() + refreshSeconds;
        long margin = Math.min(ACCESS_MARGIN_SECONDS, (grant.accessEnd() - grant.checked()) / 2);
        return accessTokenHeader.isEmpty() ? claims : Math.min(claims, grant.accessEnd() - margin);
    }

    /** Whether a refresh is due. */
    public boolean isStale(SessionToken session) {
        return session.checked() > 0 && clock.seconds() >= refreshDue(session.grant());
    }

    /** Whether the refresh is so overdue that the session cannot continue without it. */
    public boolean isOutdated(SessionToken session) {
        long now = clock.seconds();
        return isStale(session)
                && (now - refreshDue(session.grant()) >= WITHOUT_ISSUER_SECONDS
                        || accessTokenHeader.isPresent()
                                && now >= session.grant().accessEnd());
    }

    /** A new cookie value if renewal is due, otherwise null. */
    public @Nullable String renewed(SessionToken session) {
        long now = clock.seconds();
        if (!terms.isRenewalDue(session.started(), session.seen(), now)) {
            return null;
        }
        session.usedUntil(terms.end(session.started(), now));
        Map<String, Object> claims = new HashMap<>(session.claims());
        claims.remove(ID);
        return seal(session.id(), session.started(), claims, session.selection(), session.grant(), session.login());
    }

    /**
     * The cookie value after a refresh; null if it is too large.
     *
     * @param claims those that this policy has selected anew; null to keep the old ones
     */
    @Nullable
    String refreshed(SessionToken session, @Nullable Map<String, Object> claims, SessionToken.Grant grant) {
        long now = clock.seconds();
        session.usedUntil(terms.end(session.started(), now));
        Map<String, Object> kept = new HashMap<>(claims == null ? session.claims() : claims);
        kept.remove(ID);
        Optional<ClaimSelection> selected = claims == null ? session.selection() : Optional.of(selection);
        return seal(session.id(), session.started(), kept, selected, grant, session.login());
    }

    /** The cookie value for a new login; null if it is too large. */
    @Nullable
    String begin(Map<String, Object> claims, SessionToken.Grant grant, SessionToken.Login login) {
        return seal(randomText(16), clock.seconds(), claims, Optional.of(selection), grant, login);
    }

    private @Nullable String seal(
            String id,
            long started,
            Map<String, Object> claims,
            Optional<ClaimSelection> selected,
            SessionToken.Grant grant,
            SessionToken.Login login) {
        Map<String, Object> session =
                new HashMap<>(Map.of("id", id, "started", started, "seen", clock.seconds(), "claims", claims));
        selected.ifPresent(recorded -> session.put("selected", recorded.toJson()));
        if (grant.checked() > 0) {
            session.put("checked", grant.checked());
            session.put("refresh", grant.refreshToken());
        }
        if (!grant.accessToken().isEmpty()) {
            session.put("access", grant.accessToken());
            session.put("access-end", grant.accessEnd());
        }
        if (!login.page().isEmpty()) {
            session.put("state", login.state());
            session.put("page", login.page());
        }
        if (!login.idToken().isEmpty()) {
            session.put("id-token", login.idToken());
        }
        byte[] content = StrictJson.bytes(session);
        String value = sealed(content);
        // Compress only when necessary, so that other releases in the cluster can read the cookie.
        String packed = value.length() > MAX_PART_LENGTH ? sealed(pack(content)) : value;
        if (packed.length() <= MAX_LENGTH) {
            return packed;
        }
        return login.equals(SessionToken.Login.NONE)
                ? null
                : seal(id, started, claims, selected, grant, SessionToken.Login.NONE);
    }

    private String sealed(byte[] content) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(sealing.seal(PURPOSE, name, content));
    }

    /** Compresses JSON objects (RFC 1950). The first byte distinguishes them from plain JSON. */
    private static byte[] pack(byte[] object) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(object.length);
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION);
        try (DeflaterOutputStream packing = new DeflaterOutputStream(out, deflater)) {
            packing.write(object);
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory failed", impossible);
        } finally {
            deflater.end();
        }
        return out.toByteArray();
    }

    /** Uncompressed content is returned unchanged. */
    private static byte[] unpack(byte[] content) {
        if (content.length == 0 || content[0] == '{') {
            return content;
        }
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(content))) {
            return in.readNBytes(MAX_UNPACKED_BYTES);
        } catch (IOException malformed) {
            return new byte[0];
        }
    }

    /** An unguessable value: random bytes in base64url. */
    static String randomText(int bytes) {
        byte[] random = new byte[bytes];
        RANDOM.nextBytes(random);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** Selects the claims that a session stores: only those the policy needs. */
    static final class SessionClaims {
        private SessionClaims() {}

        /** @param scope the granted scope; empty means as requested */
        static Map<String, Object> of(Credential.Oidc policy, Map<String, Object> claims, String scope) {
            Map<String, Object> kept = new HashMap<>();
            keep(kept, claims, "sub");
            keep(kept, claims, ProviderSessions.ID);
            keep(kept, claims, policy.mapping().consumer());
            keep(kept, claims, policy.mapping().scopes());
            policy.mapping().groups().ifPresent(name -> {
                keep(kept, claims, name);
                if (!policy.groups().isEmpty()) {
                    kept.computeIfPresent(name, (_, _) -> selected(Claims.values(claims, name), policy.groups()));
                }
            });
            policy.claims().forEach(name -> keep(kept, claims, name));
            // Without its flag, an address that is not verified would count as verified.
            for (String name : List.copyOf(kept.keySet())) {
                if (name.endsWith("email")
                        && !Claims.text(claims, name + "_verified").equals("true")) {
                    keep(kept, claims, name + "_verified");
                    if (!policy.mapping().trustsEmail() && (name.equals("email") || name.endsWith(".email"))) {
                        kept.putIfAbsent(name + "_verified", false);
                    }
                }
            }
            policy.mapping()
                    .groups()
                    .filter(name -> Claims.isIncomplete(claims, name) && !Claims.isIncomplete(kept, name))
                    .ifPresent(name -> kept.putAll(Claims.incomplete(name)));
            kept.putIfAbsent(policy.mapping().scopes(), scope.isEmpty() ? String.join(" ", policy.scopes()) : scope);
            return kept;
        }

        private static List<String> selected(List<String> groups, List<String> patterns) {
            return groups.stream()
                    .filter(group -> patterns.stream().anyMatch(pattern -> Glob.matches(pattern, group)))
                    .toList();
        }

        private static void keep(Map<String, Object> kept, Map<String, Object> claims, String name) {
            Object value = Claims.at(claims, name);
            if (value != null) {
                kept.put(name, value);
            }
        }
    }

    /**
     * Revocation names for back-channel logout (OpenID Connect Back-Channel Logout §2.4), by the issuer's session id or by
     * subject. Hashed to a fixed length. Immutable.
     */
    static final class ProviderSessions {
        static final String ID = "sid";

        private final String of;

        ProviderSessions(Credential.Oidc policy) {
            of = policy.issuer() + "\n" + policy.clientId() + "\n";
        }

        /** The names by which a session with these claims may have been ended. */
        List<String> names(Map<String, Object> claims) {
            String sid = Claims.text(claims, ID);
            String subject = Claims.text(claims, "sub");
            return List.of(name("person", subject), sid.isEmpty() ? name("without-id", subject) : name("session", sid));
        }

        /**
         * The names to revoke. Sessions without an issuer session id are revoked by subject.
         *
         * @param sid empty if the issuer sent none; likewise {@code subject}
         */
        List<String> ended(String sid, String subject) {
            List<String> names = new ArrayList<>();
            if (sid.isEmpty()) {
                names.add(name("person", subject));
            } else {
                names.add(name("session", sid));
                if (!subject.isEmpty()) {
                    names.add(name("without-id", subject));
                }
            }
            return names;
        }

        private String name(String kind, String value) {
            byte[] hash = Sha256.of((of + kind + "\n" + value).getBytes(StandardCharsets.UTF_8));
            return "provider-" + kind + "-" + Base64URL.encode(hash).toString().substring(0, 22);
        }
    }
}
