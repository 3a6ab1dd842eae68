package io.weir.config.model;

import io.weir.protocol.http.value.IpAddress;

/**
 * A host (name, IPv4, or IPv6 without brackets) and a port.
 *
 * @param port 0 to 65535; 0 (ephemeral) only for listeners
 */
public record HostPort(String host, int port) {
    /** The same value for all spellings of an IP address, for comparisons. A name stays as it is. */
    public HostPort canonical() {
        byte[] address = IpAddress.parse(host);
        return address == null ? this : new HostPort(IpAddress.text(address), port);
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
