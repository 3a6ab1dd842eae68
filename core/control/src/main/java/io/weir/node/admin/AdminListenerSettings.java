package io.weir.node.admin;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Listener settings of the admin API.
 *
 * @param address port 0 selects a free port
 * @param token this node's own token
 * @param hosts host names accepted in addition to the address
 * @param tls creates an engine per connection; empty for plaintext
 * @param clients maps client certificates to roles
 * @param certificateRequired clients without a certificate can only access health checks
 */
public record AdminListenerSettings(
        HostPort address,
        AdminToken token,
        List<String> hosts,
        Optional<Supplier<SSLEngine>> tls,
        NodeSettings.AdminClients clients,
        boolean certificateRequired) {
    public AdminListenerSettings {
        hosts = List.copyOf(hosts);
    }

    /** Plaintext, as on the loopback. */
    public static AdminListenerSettings plain(HostPort address, AdminToken token) {
        return new AdminListenerSettings(
                address,
                token,
                List.of(),
                Optional.empty(),
                new NodeSettings.AdminClients(List.of(), List.of(), List.of()),
                false);
    }

    /** @param tls the engine factory for {@code settings.tls()} */
    public static AdminListenerSettings of(
            NodeSettings.Admin settings, AdminToken token, Optional<Supplier<SSLEngine>> tls) {
        AdminListenerSettings plain = plain(settings.address(), token);
        return new AdminListenerSettings(
                settings.address(),
                token,
                settings.hosts(),
                tls,
                settings.tls().map(NodeSettings.AdminTls::clients).orElse(plain.clients()),
                settings.tls().map(NodeSettings.AdminTls::required).orElse(false));
    }
}
