package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.node.log.RowNames;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The rows that keep the ids of deleted consumers. They have only hashes of names, and are part of the stored format. Pure. */
final class DeletedIds {
    /** An empty value would remove the row. */
    private static final String NO_ID = "-";

    private DeletedIds() {}

    /** The key of the row for the last deleted consumer of this name, whose usage keeps the plain name, and which a restore does not enable. */
    static byte[] byName(String name) {
        return key('n', RowNames.bounded(name));
    }

    /** The key of the row for a deleted consumer with the name and the external id of this one. */
    static Optional<byte[]> byExternalId(Consumer consumer) {
        return consumer.externalId().map(externalId -> key('f', consumer.name() + '\0' + externalId));
    }

    static boolean isByName(byte[] key) {
        return key.length == 1 + UniqueValue.HASH_BYTES && key[0] == 'n';
    }

    private static byte[] key(char prefix, String text) {
        return ByteBuffer.allocate(1 + UniqueValue.HASH_BYTES)
                .put((byte) prefix)
                .put(Sha256.of(text.getBytes(StandardCharsets.UTF_8)), 0, UniqueValue.HASH_BYTES)
                .array();
    }

    static byte[] value(String id) {
        return (id.isEmpty() ? NO_ID : id).getBytes(StandardCharsets.US_ASCII);
    }

    static String id(byte[] value) {
        String text = new String(value, StandardCharsets.US_ASCII);
        return text.equals(NO_ID) ? "" : text;
    }
}
