package io.weir.node.tokens;

import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminTokens;
import io.weir.node.admin.AdminTokens.Token;
import io.weir.node.cluster.ExpiredEntries;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.support.ReplicationResult;
import io.weir.node.tokens.ClusterTokens.TokenCodec.Stored;
import io.weir.protocol.hash.Sha256;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * Admin tokens in replicated entries. A token is {@code weir_ID_SECRET}. Only the secret's SHA-256 is stored; the
 * secret has 256 random bits, so no slow hash is needed. Last-use times are replicated periodically.
 */
public final class ClusterTokens implements AdminTokens {
    private static final String PREFIX = "weir_";
    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 32;
    private static final int SALT_BYTES = 16;
    private static final int MAX_LENGTH = 100;
    /** Takes the place of a revoked token, so that no restore brings it back. Part of the stored format. */
    public static final String REVOKED = "revoked";

    private static final String USED = "/used";
    private static final Duration USE_TOLD_EVERY = Duration.ofMinutes(5);

    private final SecureRandom random = new SecureRandom();
    private final Map<String, Stored> tokens = new ConcurrentHashMap<>();
    private final NodeTokens ofNodes;
    private final Map<String, Instant> used = new ConcurrentHashMap<>();
    private final ActorSystem<?> system;
    private final SharedEntries entries;

    private ClusterTokens(ActorSystem<?> system) {
        this.system = system;
        ofNodes = new NodeTokens(() -> Members.of(system).all());
        entries = SharedEntries.start(system, "admin-tokens", this::changed);
    }

    /** Call before the node joins. */
    public static ClusterTokens start(ActorSystem<?> system) {
        return new ClusterTokens(system);
    }

    /**
     * Makes this node's file token valid on all nodes while it is a member.
     *
     * @param digest SHA-256 of the token
     */
    public void announce(String node, byte[] digest) {
        byte[] salt = bytes(SALT_BYTES);
        Instant started = NodeScope.clock(system).instant();
        Runnable announce = () -> {
            Member self = Members.of(system).self();
            String edge = Members.isCore(self) ? "" : Members.id(self);
            entries.publish(
                    NODE_ID + node,
                    NodeTokens.text(
                            edge, digest, salt, started, NodeScope.clock(system).instant()));
        };
        ExpiredEntries.of(system).watch(entries, ofNodes::ended);
        Periodic.start(
                system, "node-token", Duration.ZERO, NodeTokens.ANNOUNCED_EVERY, announce, system.executionContext());
        Members.onNewSelf(system, announce);
    }

    /** The name of the token in an entry; empty for other entries. */
    public static Optional<String> nameOf(String text) {
        return Optional.ofNullable(TokenCodec.parse("", text))
                .map(stored -> stored.token().name());
    }

    private void changed(Map<String, String> texts) {
        texts.forEach((id, text) -> {
            if (id.endsWith(USED)) {
                usedElsewhere(id.substring(0, id.length() - USED.length()), text);
                return;
            }
            if (NodeTokens.isId(id)) {
                ofNodes.changed(id, text);
                return;
            }
            Stored stored = text.isEmpty() ? null : TokenCodec.parse(id, text);
            if (stored == null) {
                tokens.remove(id);
                used.remove(id);
            } else {
                tokens.put(id, stored);
            }
        });
    }

    private void usedElsewhere(String id, String text) {
        if (!text.isEmpty()) {
            Instant then = Instant.ofEpochMilli(Long.parseLong(text));
            used.merge(id, then, (known, reported) -> reported.isAfter(known) ? reported : known);
        }
    }

    @Override
    public CompletionStage<Issued> create(
            String name, AdminRole role, Optional<Instant> expires, String by, String part) {
        String id = HexFormat.of().formatHex(bytes(ID_BYTES));
        String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(SECRET_BYTES));
        Token token = new Token(id, name, role, NodeScope.clock(system).instant(), expires, by, Optional.empty(), part);
        return entries.put(id, TokenCodec.of(token, Sha256.of(secret)))
                .thenApply(spread -> new Issued(token, PREFIX + id + '_' + secret, spread));
    }

    @Override
    public CompletionStage<ReplicationResult> revoke(String id) {
        return (NodeTokens.isId(id) ? entries.remove(id) : entries.put(id, REVOKED)).thenApply(spread -> {
            entries.forget(List.of(id + USED));
            return spread;
        });
    }

    @Override
    public Optional<Token> find(String secret, Instant now) {
        Optional<Token> good = of(secret).filter(token -> !isExpired(token, now));
        good.ifPresent(token -> use(token.id(), now));
        return good;
    }

    @Override
    public Optional<Token> expired(String secret, Instant now) {
        return of(secret).filter(token -> isExpired(token, now));
    }

    private Optional<Token> of(String secret) {
        return made(secret).or(() -> ofNodes.of(Sha256.of(secret)));
    }

    private Optional<Token> made(String secret) {
        int end = PREFIX.length() + 2 * ID_BYTES;
        if (secret.length() <= end + 1
                || secret.length() > MAX_LENGTH
                || !secret.startsWith(PREFIX)
                || secret.charAt(end) != '_') {
            return Optional.empty();
        }
        Stored stored = tokens.get(secret.substring(PREFIX.length(), end));
        byte[] digest = Sha256.of(secret.substring(end + 1));
        // The id is no secret; an unknown one takes as long as a wrong secret.
        boolean right = MessageDigest.isEqual(digest, stored == null ? new byte[digest.length] : stored.digest());
        return stored == null || !right ? Optional.empty() : Optional.of(stored.token());
    }

    static boolean isExpired(Token token, Instant now) {
        return token.expires().filter(end -> !now.isBefore(end)).isPresent();
    }

    private void use(String id, Instant now) {
        Instant before = used.get(id);
        if (before == null || before.plus(USE_TOLD_EVERY).isBefore(now)) {
            used.put(id, now);
            entries.publish(id + USED, Long.toString(now.toEpochMilli()));
        }
    }

    @Override
    public List<Token> list() {
        return Stream.concat(tokens.values().stream().map(Stored::token), ofNodes.all().stream())
                .map(token -> new Token(
                        token.id(),
                        token.name(),
                        token.role(),
                        token.created(),
                        token.expires(),
                        token.by(),
                        Optional.ofNullable(used.get(token.id())),
                        token.part()))
                .sorted(Comparator.comparing(Token::created).thenComparing(Token::id))
                .toList();
    }

    @Override
    public boolean caughtUp() {
        return entries.caughtUp();
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    /**
     * The nodes' file tokens ({@code weir.admin.token-file}). Each node announces a salted hash of its token every
     * {@link #ANNOUNCED_EVERY}. A token is valid while its node is a member, and its entry is removed
     * {@link #KEPT} after the last announcement. Thread-safe.
     */
    static final class NodeTokens {
        static final Duration ANNOUNCED_EVERY = Duration.ofDays(1);
        static final Duration KEPT = Duration.ofDays(30);
        /** The entry stays, so that the token is valid again when a node that was cut off returns. */
        private static final Duration KEPT_OF_EDGE = Duration.ofDays(3);

        private static final String KIND = "node";
        private static final int PARTS = 5;

        private final Map<String, Announced> byId = new ConcurrentHashMap<>();

        private final Supplier<List<Member>> members;

        private record Announced(String edge, Token token, byte[] salt, byte[] hash) {}

        NodeTokens(Supplier<List<Member>> members) {
            this.members = members;
        }

        static boolean isId(String id) {
            return id.startsWith(AdminTokens.NODE_ID);
        }

        /**
         * The stored form. Older nodes ignore these entries because the second part is not a role.
         *
         * @param edge the member id of an edge node; empty for a core node
         * @param digest SHA-256 of the token
         */
        static String text(String edge, byte[] digest, byte[] salt, Instant created, Instant now) {
            return String.join(
                    "\t",
                    KIND + edge,
                    Long.toString(created.toEpochMilli()),
                    Long.toString(now.plus(edge.isEmpty() ? KEPT : KEPT_OF_EDGE).toEpochMilli()),
                    HexFormat.of().formatHex(salt),
                    HexFormat.of().formatHex(hash(digest, salt)));
        }

        void changed(String id, String text) {
            Announced announced = parse(id, text);
            if (announced == null) {
                byId.remove(id);
            } else {
                byId.put(id, announced);
            }
        }

        private static @Nullable Announced parse(String id, String text) {
            String[] parts = text.split("\t", PARTS);
            try {
                Token token = new Token(
                        id,
                        AdminTokens.NODE_HOLDER,
                        AdminRole.ADMIN,
                        Instant.ofEpochMilli(Long.parseLong(parts[1])),
                        Optional.of(Instant.ofEpochMilli(Long.parseLong(parts[2]))),
                        id.substring(AdminTokens.NODE_ID.length()),
                        Optional.empty(),
                        "");
                return new Announced(
                        parts[0].substring(KIND.length()),
                        token,
                        HexFormat.of().parseHex(parts[3]),
                        HexFormat.of().parseHex(parts[4]));
            } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
                return null;
            }
        }

        /** @param digest SHA-256 of the presented token */
        Optional<Token> of(byte[] digest) {
            Optional<Token> found = Optional.empty();
            for (Announced announced : byId.values()) {
                if (MessageDigest.isEqual(hash(digest, announced.salt), announced.hash)) {
                    Optional<Token> token = current(announced);
                    found = token.isPresent() ? token : found;
                }
            }
            return found;
        }

        Collection<Token> all() {
            return byId.values().stream().flatMap(one -> current(one).stream()).toList();
        }

        /** That of a core node which has left is still listed, as expired, so that it can be deleted. */
        private Optional<Token> current(Announced one) {
            List<Member> present = members.get();
            if (!one.edge.isEmpty()) {
                return Optional.of(one.token).filter(_ -> Members.ids(present).contains(one.edge));
            }
            boolean stays =
                    present.stream().anyMatch(member -> Members.name(member).equals(one.token.by()));
            return Optional.of((stays ? one : expired(one)).token);
        }

        private static Announced expired(Announced one) {
            Token token = one.token;
            return new Announced(
                    one.edge,
                    new Token(
                            token.id(),
                            token.name(),
                            token.role(),
                            token.created(),
                            Optional.of(Instant.EPOCH),
                            token.by(),
                            Optional.empty(),
                            token.part()),
                    one.salt,
                    one.hash);
        }

        /** Ids of the tokens expired at {@code now}. */
        List<String> ended(Instant now) {
            return byId.values().stream()
                    .map(Announced::token)
                    .filter(token -> ClusterTokens.isExpired(token, now))
                    .map(Token::id)
                    .toList();
        }

        private static byte[] hash(byte[] digest, byte[] salt) {
            MessageDigest sha256 = Sha256.digest();
            sha256.update(salt);
            return sha256.digest(digest);
        }
    }

    /** The stored form of a token, tab-separated: secret hash, role, creation time, expiry, creator, name. */
    static final class TokenCodec {
        private static final int PARTS = 6;

        private TokenCodec() {}

        /** @param digest SHA-256 of the secret */
        record Stored(Token token, byte[] digest) {}

        static String of(Token token, byte[] digest) {
            return String.join(
                    "\t",
                    HexFormat.of().formatHex(digest),

                    // Earlier releases ignore a token whose role they do not know.
                    token.role().word() + (token.part().isEmpty() ? "" : ":" + token.part()),
                    Long.toString(token.created().toEpochMilli()),
                    token.expires().map(at -> Long.toString(at.toEpochMilli())).orElse(""),
                    token.by(),
                    token.name());
        }

        /** Null if this version does not recognize the format. */
        static @Nullable Stored parse(String id, String text) {
            String[] parts = text.split("\t", PARTS);
            try {
                String[] scope = parts[1].split(":", 2);
                String part = scope.length > 1 ? scope[1] : "";
                AdminRole role = AdminRole.of(scope[0]).orElseThrow(() -> new IllegalArgumentException(parts[1]));
                Optional<Instant> expires = parts[3].isEmpty()
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(Long.parseLong(parts[3])));
                Instant created = Instant.ofEpochMilli(Long.parseLong(parts[2]));
                byte[] digest = HexFormat.of().parseHex(parts[0]);
                return new Stored(
                        new Token(id, parts[5], role, created, expires, parts[4], Optional.empty(), part), digest);
            } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException _) {
                return null;
            }
        }
    }
}
