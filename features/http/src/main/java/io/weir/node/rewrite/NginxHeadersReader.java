package io.weir.node.rewrite;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import io.weir.node.rewrite.NginxHeadersPolicy.ClientCertificate;

final class NginxHeadersReader {
    private NginxHeadersReader() {}

    static NginxHeadersPolicy read(String name, MappingReader fields) {
        ClientCertificate certificate = fields.about("`names` sends `ssl-client-verify` (`SUCCESS` or `NONE`),"
                        + " `ssl-client-subject-dn` and `ssl-client-issuer-dn` to the backend."
                        + " `pem` also sends the percent-encoded certificate in `ssl-client-cert`.")
                .valueOr("client-certificate", ValueType.oneOf(ClientCertificate.values()), ClientCertificate.NONE);
        fields.end();
        return new NginxHeadersPolicy(name, certificate);
    }
}
