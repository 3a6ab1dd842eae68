package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /health/ready}.
 *
 * @param waitingFor unmet conditions; empty when ready
 * @param isolated the node serves traffic but cannot reach a majority
 */
public record ReadyReport(boolean ready, List<String> waitingFor, boolean isolated) {
    public ReadyReport {
        waitingFor = List.copyOf(waitingFor);
    }
}
