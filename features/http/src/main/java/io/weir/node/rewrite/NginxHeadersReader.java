package io.weir.node.rewrite;

import io.weir.config.model.EnumNames;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import io.weir.node.rewrite.NginxHeadersPolicy.ClientCertificate;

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
