package io.weir.config.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The databases that have the countries and networks of addresses.
 *
 * @param databases as {@code file:PATH}. The first one that has a value for an address counts
 * @param required the attributes that the configuration uses
 */
public record Geo(List<String> databases, boolean countsCountries, boolean countsNetworks, Set<Attribute> required) {
    public static final Geo NONE = new Geo(List.of(), false, false, Set.of());

    public enum Attribute {
        COUNTRY,
        ASN;

        public String word() {
            return EnumNames.of(this);
        }

        /** The value of an entry such as {@code country:DE}; empty for an entry of another kind. */
        public Optional<String> valueIn(String entry) {
            String prefix = word() + ":";
            return entry.startsWith(prefix) ? Optional.of(entry.substring(prefix.length())) : Optional.empty();
        }
    }

    public Geo requiring(Set<Attribute> used) {
        return new Geo(databases, countsCountries, countsNetworks, Set.copyOf(used));
    }
}
