package io.weir.node.auth.decide;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;

/**
 * Maps an API key's SHA-256 to its consumer. An attacker cannot control the hash of a guess, so lookup time reveals
 * nothing about stored keys. Immutable; lookups do not allocate.
 */
public final class ApiKeyIndex {
    /** No consumer has the key. */
    public static final int NOT_FOUND = -1;

    private static final byte[] FREE = new byte[0];

    private final byte[][] hashes;
    private final int[] owners;

    /** @param owner the non-negative value that {@link #find} returns */
    public record Entry(byte[] sha256, int owner) {}

    public ApiKeyIndex(List<Entry> entries) {
        int size = Integer.highestOneBit(entries.size() + 1) * 4;
        hashes = new byte[size][];
        Arrays.fill(hashes, FREE);
        owners = new int[size];
        for (Entry entry : entries) {
            byte[] hash = entry.sha256;
            int slot = slot(hash);
            while (hashes[slot].length > 0) {
                slot = (slot + 1) & (size - 1);
            }
            hashes[slot] = hash;
            owners[slot] = entry.owner;
        }
    }

    /** @param sha256 32 bytes */
    public int find(byte[] sha256) {
        int slot = slot(sha256);
        byte[] hash = hashes[slot];
        while (hash.length > 0) {
            if (MessageDigest.isEqual(hash, sha256)) {
                return owners[slot];
            }
            slot = (slot + 1) & (hashes.length - 1);
            hash = hashes[slot];
        }
        return NOT_FOUND;
    }

    private int slot(byte[] hash) {
        int start = (hash[0] & 0xff) << 24 | (hash[1] & 0xff) << 16 | (hash[2] & 0xff) << 8 | hash[3] & 0xff;
        return start & (hashes.length - 1);
    }
}
