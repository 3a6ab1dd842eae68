package io.weir.node.rewrite;

import io.weir.config.model.Policy;

/** Sets the request headers that applications behind ingress-nginx trust. */
public record NginxHeadersPolicy(String name, ClientCertificate clientCertificate) implements Policy {
    /** What the backend learns of a client's certificate. */
    public enum ClientCertificate {
        NONE,
        NAMES,
        PEM
    }
}
