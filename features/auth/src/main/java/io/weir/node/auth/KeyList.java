package io.weir.node.auth;

import io.weir.config.model.Consumer;
import io.weir.node.auth.Authenticator.Result;
import io.weir.node.auth.decide.ApiKeyIndex;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.value.Unicode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The API keys of {@code api-key.keys}. Only the policy that names the list accepts them, so a key in it says nothing about the same key
 * elsewhere. Their callers are no consumers. Immutable.
 */
final class KeyList {
    /** Keeps the counts of its callers apart from those of all others. No group has such a name. Part of the stored format. */
    private static final String PLACE = "key list";

    /** In logs and usage. The usual start of the hash would let their readers guess a short key. */
    private static final String KEY_ID = "listed";

    private static final Pattern LINE = Pattern.compile("(\\P{Cc}{1,200}):\\s*([0-9a-fA-F]{64})");

    private final ApiKeyIndex index;
    private final ConsumerIndex.Key[] keys;

    /**
     * @param text one {@code NAME:SHA256} on each line
     * @param source names the list in errors, which never quote a line
     */
    KeyList(String policy, String source, String text, Revocations revocations) {
        List<ConsumerIndex.Key> found = new ArrayList<>();
        List<ApiKeyIndex.Entry> entries = new ArrayList<>();
        Map<String, Integer> numbers = new HashMap<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String place = "policy " + policy + ": " + source + ", line " + number;
            Matcher pieces = LINE.matcher(line);
            if (!pieces.matches()) {
                throw new StagingException(
                        place + ": is not a name with a hash (expected NAME:SHA256, from weir hash key)");
            }
            String name = Unicode.normalize(pieces.group(1).strip());
            ConsumerIndex.Key key = key(policy, name, pieces.group(2).toLowerCase(Locale.ROOT), revocations);
            Integer first = numbers.putIfAbsent(key.sha256(), number);
            if (first != null) {
                throw new StagingException(place + ": the same key is in line " + first + " (expected each key once)");
            }
            entries.add(new ApiKeyIndex.Entry(key.hash(), found.size()));
            found.add(key);
        }
        index = new ApiKeyIndex(entries);
        keys = found.toArray(ConsumerIndex.Key[]::new);
    }

    private static ConsumerIndex.Key key(String policy, String name, String sha256, Revocations revocations) {
        ConsumerPlan caller = ConsumerPlan.undeclared(name, Set.of()).in(PLACE);
        Identity identity = new Identity(
                caller,
                ConsumerIndex.API_KEY,
                Set.of(),
                Map.of(),
                IdentityHeaders.lines(caller),
                new WhileListed(revocations, policy, name, sha256));
        return new ConsumerIndex.Key(
                caller,
                KEY_ID,
                sha256,
                HexFormat.of().parseHex(sha256),
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                new Result.ValidCredential(identity));
    }

    /** Whether a list has identified the caller. All other API keys belong to consumers. */
    static boolean hasIdentified(Identity identity) {
        return !identity.consumer().declared() && identity.method().equals(ConsumerIndex.API_KEY);
    }

    ConsumerIndex.@Nullable Key find(byte[] sha256) {
        int found = index.find(sha256);
        return found == ApiKeyIndex.NOT_FOUND ? null : keys[found];
    }

    /** The lists of one revision, by the names of their policies. Open exchanges ask it whether their key is still listed. */
    record OfRevision(
            Map<String, List<KeyList>> byPolicy,
            Map<String, Map<String, String>> passwordFiles,
            ConsumerIndex consumers)
            implements Function<String, Optional<Consumer>> {
        /** No name of a policy, a consumer or a listed caller has it. */
        private static final String SEPARATOR = "\0";

        private static String query(String policy, String name, String sha256) {
            return policy + SEPARATOR + name + SEPARATOR + sha256;
        }

        /** Ends when the password file no longer has that line. */
        static CredentialLifetime whileInFile(String file, String user, String hash) {
            return new CredentialLifetime() {
                @Override
                public boolean isRevoked(Function<String, Optional<Consumer>> configured) {
                    return configured.apply(query(file, user, hash)).isEmpty();
                }
            };
        }

        /** @param name of a configured consumer, or the {@link #query} for a listed key or a user of a file */
        @Override
        public Optional<Consumer> apply(String name) {
            if (!name.contains(SEPARATOR)) {
                return consumers.findConfigured(name);
            }
            String[] query = name.split(SEPARATOR, -1);
            Map<String, String> users = passwordFiles.get(query[0]);
            if (query.length == 3 && users != null) {
                return query[2].equals(users.get(query[1])) ? Optional.of(listed(query[1])) : Optional.empty();
            }
            // The subject of a token may be any text.
            if (query.length != 3 || !query[2].matches("[0-9a-f]{64}")) {
                return Optional.empty();
            }
            byte[] hash = HexFormat.of().parseHex(query[2]);
            for (KeyList list : byPolicy.getOrDefault(query[0], List.of())) {
                ConsumerIndex.Key key = list.find(hash);
                if (key != null && key.owner().name().equals(query[1])) {
                    return Optional.of(listed(query[1]));
                }
            }
            return Optional.empty();
        }

        private static Consumer listed(String name) {
            return new Consumer(
                    name, List.of(), Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(), List.of());
        }
    }

    /** Does not refer to the list, since a stream may keep it for many revisions. */
    private record WhileListed(Revocations revocations, String policy, String name, String sha256)
            implements CredentialLifetime {
        @Override
        public boolean isRevoked() {
            return revocations.isRevoked(Revocations.Kind.CONSUMER, name)
                    || revocations.isRevoked(Revocations.Kind.API_KEY, sha256);
        }

        @Override
        public boolean isRevoked(Function<String, Optional<Consumer>> configured) {
            return isRevoked()
                    || configured.apply(OfRevision.query(policy, name, sha256)).isEmpty();
        }

        @Override
        public long version() {
            return revocations.version();
        }
    }
}
