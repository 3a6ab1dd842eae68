package io.weir.node.state;

import io.weir.config.model.Policy;
import io.weir.node.support.ReplicationResult;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Switches {@code maintenance} policies on all nodes, without a new revision. Thread-safe. */
public interface MaintenanceService {
    Switches switches();

    /** @param on empty returns to the configured state */
    CompletionStage<ReplicationResult> set(String policy, Optional<Boolean> on);

    /** Whether this node has the switches of the cluster. */
    boolean caughtUp();

    /** This node's copy of the switches, by the name of the policy. Reading takes no lock. */
    final class Switches {
        private final Map<String, Boolean> byPolicy = new ConcurrentHashMap<>();

        public boolean isOn(Policy.Maintenance policy) {
            return byPolicy.getOrDefault(policy.name(), policy.enabled());
        }

        public boolean has(String policy) {
            return byPolicy.containsKey(policy);
        }

        /** @param texts {@code true}, {@code false}, or empty for a switch that was removed */
        public void changed(Map<String, String> texts) {
            texts.forEach((policy, text) -> {
                if (text.isEmpty()) {
                    byPolicy.remove(policy);
                } else {
                    byPolicy.put(policy, Boolean.valueOf(text));
                }
            });
        }
    }
}
