package io.weir.node.bans.decide;

import java.util.Optional;

/**
 * Whom a policy counts or bans. Part of the stored format, and of the messages between nodes.
 *
 * @param value a {@link Prefix}, or the key of a consumer
 * @param issuer of a token whose subject is no declared consumer, because two issuers may use one name. Empty stands for any
 */
public record BanKey(String policy, boolean consumer, String value, String issuer) {
    public static BanKey of(String policy, Prefix network) {
        return new BanKey(policy, false, network.toString(), "");
    }

    /** That of its entry in the log. */
    public String id() {
        return String.join("\n", policy, consumer ? "consumer" : "address", issuer, value);
    }

    public Optional<Prefix> network() {
        return consumer ? Optional.empty() : Prefix.parse(value);
    }
}
