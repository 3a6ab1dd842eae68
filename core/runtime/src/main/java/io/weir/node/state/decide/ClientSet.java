package io.weir.node.state.decide;

import io.weir.config.model.Geo;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The clients in some networks, countries and autonomous systems. Immutable. */
public final class ClientSet {
    private final AddressSet networks;
    private final Set<String> countries;
    private final Set<String> systems;

    /** @param entries networks, {@code country:CODE} and {@code asn:NUMBER}; others are left out */
    public ClientSet(List<String> entries) {
        networks = AddressSet.parse(entries);
        countries = values(entries, Geo.Attribute.COUNTRY);
        systems = values(entries, Geo.Attribute.ASN);
    }

    private static Set<String> values(List<String> entries, Geo.Attribute attribute) {
        return entries.stream()
                .flatMap(entry -> attribute.valueIn(entry).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    public AddressSet networks() {
        return networks;
    }

    /** Looks up the client's location only if the result depends on it. */
    public boolean contains(RequestHead head) {
        return networks.contains(head.clientAddress())
                || (!countries.isEmpty()
                        && countries.contains(head.clientLocation().countryText()))
                || (!systems.isEmpty() && systems.contains(head.clientLocation().asnText()));
    }
}
