package io.weir.kubernetes.translate;

import java.util.List;
import java.util.Optional;

/**
 * The node settings that the translation depends on.
 *
 * @param addressPool an IPv4 network whose addresses are given to Gateways
 * @param service the Service in front of the nodes, which has the public addresses and ports
 * @param bindAddress where listeners listen without a pool
 * @param trusted the networks of the proxies in front of all listeners
 * @param defaultCertificate the Secret for hosts of Ingresses that have none
 * @param externalNames whether routes of Gateway API may have Services of the type ExternalName
 */
public record Settings(
        Optional<String> addressPool,
        Optional<ObjectKey> service,
        String bindAddress,
        String ingressClass,
        List<String> trusted,
        boolean proxyProtocol,
        Optional<ObjectKey> defaultCertificate,
        boolean externalNames) {

    /** @throws IllegalArgumentException if the pool is not a network */
    public Settings {
        addressPool.ifPresent(AddressPool::check);
    }
}
