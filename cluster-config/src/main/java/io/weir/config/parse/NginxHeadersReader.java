package io.weir.config.parse;

import io.weir.config.model.EnumNames;
import io.weir.config.model.NginxHeadersPolicy;
import io.weir.config.model.NginxHeadersPolicy.ClientCertificate;

final class NginxHeadersReader {
    private NginxHeadersReader() {}

    static NginxHeadersPolicy read(String name, MappingReader fields) {
        ClientCertificate certificate = fields.value(
                        "client-certificate",
                        text -> ValueParsers.oneOf(ClientCertificate.values(), EnumNames::of, text),
                        "none, names or pem")
                .orElse(ClientCertificate.NONE);
        fields.end();
        return new NginxHeadersPolicy(name, certificate);
    }
}
