package io.weir.config.parse;

import io.weir.config.model.ProtectionPolicy;
import java.util.List;
import java.util.Optional;

/** Reads the policy {@code address}. */
final class AddressPolicyReader {
    static final String NETWORKS = ValueParsers.NETWORK + ", or file:PATH of a list of them";

    private AddressPolicyReader() {}

    static ProtectionPolicy.Address read(String name, MappingReader fields) {
        List<String> allow = fields.words("allow", NETWORKS, AddressPolicyReader::networks);
        List<String> deny = fields.words("deny", NETWORKS, AddressPolicyReader::networks);
        fields.end();
        if (!fields.has("allow") && !fields.has("deny")) {
            fields.mistakes().add(fields.place(), "has neither allow nor deny", "at least one of them");
        }
        for (String field : List.of("allow", "deny")) {
            if (fields.tree(field) instanceof SyntaxNode.Sequence list
                    && list.items().isEmpty()) {
                fields.mistake(field, "is empty", "at least one network, or omit the field");
            }
        }
        return new ProtectionPolicy.Address(name, allow, deny);
    }

    static Optional<String> networks(String text) {
        boolean file = text.startsWith("file:");
        return file ? ValueParsers.secretRef(text).map(Object::toString) : ValueParsers.network(text);
    }
}
