package io.weir.node.kubernetes;

import io.weir.config.model.SecretRef;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Secrets;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The contents of {@code secret:ID}, encrypted with the cluster secret. Unlike the vault, it has room for CA bundles, and keeps nothing
 * of an id that is removed. Each chunk is {@code COUNT BASE64} of a piece of the ciphertext. Thread-safe.
 */
final class ClusterSecrets implements Secrets {
    /** Ends the message for a secret that may still arrive. */
    static final String NOT_HERE = " is not stored on this node";

    private static final String PURPOSE = "kubernetes-secret";
    private static final int CHUNK_CHARACTERS = 4096;

    /** A revision that is being replaced still reads what the controller has removed. */
    private final Map<SecretRef, byte[]> inUse = new WeakHashMap<>();

    private final Sealer sealing;
    private final ChunkedEntries chunks;

    ClusterSecrets(ActorSystem<?> system, Sealer sealing) {
        this.sealing = sealing;
        chunks = new ChunkedEntries(system, "kubernetes-secrets", _ -> {});
    }

    ChunkedEntries chunks() {
        return chunks;
    }

    @Override
    public synchronized byte[] read(SecretRef ref) throws IOException {
        byte[] content = inUse.get(ref);
        if (content == null) {
            byte[] sealed = join(chunks.get(ref.name()));
            if (sealed.length == 0) {
                throw new IOException(ref + NOT_HERE);
            }
            content = sealing.open(PURPOSE, ref.name(), sealed);
            if (content == null) {
                throw new IOException(ref
                        + " cannot be decrypted on this node; weir.cluster.secret-file must be the same on all nodes");
            }
            inUse.put(ref, content);
        }
        return content.clone();
    }

    /** Stores those that are new, damaged, or encrypted with a former cluster secret. */
    CompletionStage<Void> store(Map<String, byte[]> secrets) {
        Map<String, Map<Integer, String>> values = new HashMap<>();
        secrets.forEach((id, content) -> {
            byte[] sealed = join(chunks.latest(id));
            if (sealing.open(PURPOSE, id, sealed) == null || sealing.isOutdated(sealed)) {
                values.put(id, split(sealing.seal(PURPOSE, id, content)));
            }
        });
        return chunks.set(values);
    }

    static Map<Integer, String> split(byte[] sealed) {
        String text = Base64.getEncoder().encodeToString(sealed);
        int count = (text.length() + CHUNK_CHARACTERS - 1) / CHUNK_CHARACTERS;
        Map<Integer, String> pieces = new HashMap<>();
        for (int i = 0; i < count; i++) {
            pieces.put(
                    i,
                    count + " "
                            + text.substring(
                                    i * CHUNK_CHARACTERS, Math.min(text.length(), (i + 1) * CHUNK_CHARACTERS)));
        }
        return pieces;
    }

    /** Empty while a chunk is missing. */
    static byte[] join(Map<Integer, String> pieces) {
        String prefix = pieces.size() + " ";
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < pieces.size(); i++) {
            String piece = pieces.getOrDefault(i, "");
            if (!piece.startsWith(prefix)) {
                return new byte[0];
            }
            text.append(piece, prefix.length(), piece.length());
        }
        return Base64.getDecoder().decode(text.toString());
    }
}
