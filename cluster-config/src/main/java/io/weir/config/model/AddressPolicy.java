package io.weir.config.model;

import java.util.List;

/**
 * Rejects client addresses in {@code deny} and, unless {@code allow} is empty, those outside it.
 *
 * @param allow networks (CIDR), or {@code file:PATH} with one per line
 * @param deny in the same format
 */
public record AddressPolicy(String name, List<String> allow, List<String> deny) implements Policy {
    public AddressPolicy {
        allow = List.copyOf(allow);
        deny = List.copyOf(deny);
    }
}
