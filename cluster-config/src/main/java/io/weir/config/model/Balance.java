package io.weir.config.model;

import io.weir.config.balance.Balancer;
import io.weir.config.balance.First;
import io.weir.config.balance.LeastRequest;
import io.weir.config.balance.RendezvousHash;
import io.weir.config.balance.SmoothRoundRobin;
import io.weir.config.balance.WeightedRandom;
import java.util.Optional;

/**
 * How an endpoint is chosen.
 *
 * @param key what is hashed; present exactly for {@link Kind#HASH}
 */
public record Balance(Kind kind, Optional<RequestKey> key) {
    public static final Balance ROUND_ROBIN = new Balance(Kind.ROUND_ROBIN, Optional.empty());

    /** The strategies, each with its configuration keyword and implementation. */
    public enum Kind {
        ROUND_ROBIN("round-robin", SmoothRoundRobin::new),
        WEIGHTED_RANDOM("weighted-random", (endpoints, seed) -> new WeightedRandom()),
        LEAST_REQUEST("least-request", (endpoints, seed) -> new LeastRequest()),
        FIRST("first", (endpoints, seed) -> new First()),
        /** Written as {@code { hash: KEY }}. */
        HASH("hash", (endpoints, seed) -> new RendezvousHash());

        private final String word;
        private final Factory factory;

        Kind(String word, Factory factory) {
            this.word = word;
            this.factory = factory;
        }

        public String word() {
            return word;
        }

        /** @param seed random per event loop, so that loops do not all start with the first endpoint */
        public Balancer balancer(int endpoints, long seed) {
            return factory.make(endpoints, seed);
        }

        private interface Factory {
            Balancer make(int endpoints, long seed);
        }
    }
}
