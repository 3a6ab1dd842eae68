package io.weir.node.budget;

import io.weir.config.model.CallerNames;
import io.weir.config.model.RequestKey;
import io.weir.node.limits.CombinedKey;
import io.weir.node.state.KeyReader;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.value.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Whose budget it is.
 *
 * @param id the key of {@link ClusterState}, with one character for each byte. It may be a credential
 * @param text as operators write it; {@link #HIDDEN} for a part that may be a credential
 * @param plan of the consumer; empty if there is none
 */
record BudgetKey(String id, String text, String plan) {
    static final String HIDDEN = "(hidden)";

    /** @param combined as {@link CombinedKey} makes it */
    static BudgetKey of(byte[] combined, String text, String plan) {
        return new BudgetKey(new String(combined, StandardCharsets.ISO_8859_1), text, plan);
    }

    static BudgetKey ofRequest(List<RequestKey> keys, KeyReader[] readers, FilterContext exchange) {
        ConsumerPlan consumer = exchange.consumer();
        List<byte[]> parts = new ArrayList<>(keys.size());
        StringJoiner text = new StringJoiner(",");
        for (int i = 0; i < readers.length; i++) {
            byte[] part = CombinedKey.of(new KeyReader[] {readers[i]}, exchange);
            parts.add(part);
            text.add(
                    switch (keys.get(i).kind()) {
                        case CONSUMER ->
                            consumer == null
                                    ? IpAddress.text(exchange.head().clientAddress())
                                    : CallerNames.shown(consumer.key());
                        case ADDRESS -> IpAddress.text(exchange.head().clientAddress());
                        default -> keys.get(i).mayBeSecret() ? HIDDEN : new String(part, StandardCharsets.UTF_8);
                    });
        }
        return of(CombinedKey.of(parts), text.toString(), consumer == null ? "" : consumer.plan());
    }

    /** Empty unless the consumer alone decides the key. */
    static Optional<BudgetKey> ofConsumer(List<RequestKey> keys, ConsumerPlan consumer) {
        List<byte[]> parts = new ArrayList<>(keys.size());
        StringJoiner text = new StringJoiner(",");
        for (RequestKey key : keys) {
            String value = switch (key.kind()) {
                case CONSUMER -> consumer.name();
                case GROUP, METADATA -> KeyReader.team(key, consumer);
                default -> null;
            };
            if (value == null) {
                return Optional.empty();
            }
            parts.add(key.equals(RequestKey.CONSUMER) ? consumer.keyBytes() : value.getBytes(StandardCharsets.UTF_8));
            text.add(value);
        }
        return Optional.of(
                of(CombinedKey.of(parts), text.toString(), keys.contains(RequestKey.CONSUMER) ? consumer.plan() : ""));
    }

    @Override
    public String toString() {
        return text;
    }
}
