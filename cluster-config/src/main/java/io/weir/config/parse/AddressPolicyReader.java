package io.weir.config.parse;

import io.weir.config.model.AddressPolicy;
import io.weir.config.parse.PolicyKind.Rule;
import java.util.List;
import java.util.Optional;

/** Reads the policy {@code address}. */
public final class AddressPolicyReader {
    static final ValueType<String> NETWORKS = ValueType.of(
            AddressPolicyReader::networks,
            ValueParsers.NETWORK + ", or file:PATH of a list of them",
            ValueTypes.NETWORK_SYNTAX,
            ValueTypes.FILE_SYNTAX);

    public static final PolicyKind<AddressPolicy> KIND = PolicyKind.of(
                    "address",
                    AddressPolicy.class,
                    "a mapping such as { allow: [10.0.0.0/8] }",
                    AddressPolicyReader::read,
                    Rule.GUARDS)
            .about("Allows or denies requests by the client's address.");

    private AddressPolicyReader() {}

    static AddressPolicy read(String name, MappingReader fields) {
        List<String> allow = fields.about(
                        "Only clients in these networks are served, and all"
                                + " others get 403. A file has a list of networks.",
                        "every address")
                .words("allow", NETWORKS);
        List<String> deny = fields.about("Clients in these networks get 403. The policy needs `allow`, `deny` or both.")
                .words("deny", NETWORKS);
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
        return new AddressPolicy(name, allow, deny);
    }

    static Optional<String> networks(String text) {
        boolean file = text.startsWith("file:");
        return file ? ValueParsers.secretRef(text).map(Object::toString) : ValueParsers.network(text);
    }
}
