package io.weir.node.testkit;

import io.weir.protocol.hash.Sha256;

/** Hashes as documents have them. */
public final class Hashes {
    private Hashes() {}

    public static String sha256(String key) {
        return Sha256.hex(key);
    }
}
