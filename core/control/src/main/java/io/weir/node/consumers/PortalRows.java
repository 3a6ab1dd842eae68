package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The rows that portals keep beside the consumers, so that they change and are restored together with them. Their keys are part of the
 * stored format. A read of a missing row returns an empty array.
 */
public final class PortalRows {
    private final UnaryOperator<byte[]> rows;

    PortalRows(UnaryOperator<byte[]> rows) {
        this.rows = rows;
    }

    public Optional<Consumer> consumer(String name) {
        return StoredConsumers.read(rows.apply(StoredConsumers.key(name)));
    }

    /** The people who share a consumer. It is deleted with the consumer. */
    public byte[] team(String consumer) {
        return rows.apply(teamKey(consumer));
    }

    /** A relation between a login and a consumer. It outlives both, so it must not have personal data. */
    public String link(String name) {
        return new String(rows.apply(linkKey(name)), StandardCharsets.UTF_8);
    }

    /** The consumer, if the row with this key has its team. */
    public static Optional<String> ownerOfTeam(byte[] key) {
        return key[0] == 't'
                ? Optional.of(new String(key, 1, key.length - 1, StandardCharsets.UTF_8))
                : Optional.empty();
    }

    /** The link that exists if only an invitation can bring the login back into the account. */
    public static String removedLink(String login, String consumer) {
        return login + '/' + consumer;
    }

    static boolean isLink(byte[] key) {
        return key[0] == 'l';
    }

    static byte[] teamKey(String consumer) {
        return ('t' + consumer).getBytes(StandardCharsets.UTF_8);
    }

    static byte[] linkKey(String name) {
        return ('l' + name).getBytes(StandardCharsets.UTF_8);
    }
}
