package io.weir.config.parse;

import io.weir.config.expression.Variables;
import io.weir.config.model.Geo;
import io.weir.protocol.http.ClientLocation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads {@code defaults.geo}, and the entries {@code country:CODE} and {@code asn:NUMBER} among networks. */
final class GeoReader {
    private static final long MAX_ASN = 0xffffffffL;

    private GeoReader() {}

    static Geo ofDefaults(MappingReader defaults) {
        return defaults.about("The databases of [countries and networks](reference/geo.md).")
                .child("geo", "a mapping such as { databases: [\"file:GeoLite2-Country.mmdb\"] }")
                .map(GeoReader::read)
                .orElse(Geo.NONE);
    }

    private static Geo read(MappingReader fields) {
        List<String> databases = fields.about(
                        "Files in MaxMind's format. For each address, the first file that has a country gives the country, and likewise the ASN.")
                .oneOrMore("databases", ValueTypes.LOCAL_FILE);
        if (!fields.has("databases") || fields.isEmptyList("databases")) {
            fields.missing("databases", "at least one file:PATH");
        }
        List<Geo.Attribute> usage = fields.about(
                        "What [usage](reference/usage.md) is also counted by. Every client is then looked up.")
                .oneOrMore("usage", ValueType.oneOf(Geo.Attribute.values()));
        usage.forEach(attribute -> fields.mistakes().needs(attribute, fields.place("usage")));
        fields.end();
        return new Geo(
                List.copyOf(databases),
                usage.contains(Geo.Attribute.COUNTRY),
                usage.contains(Geo.Attribute.ASN),
                Set.of());
    }

    /** Call when all else has been read. */
    static Geo checked(Geo geo, Mistakes mistakes) {
        if (geo.databases().isEmpty()) {
            mistakes.geoNeeds()
                    .forEach((attribute, place) -> mistakes.add(
                            place,
                            "uses the client's " + attribute.word() + ", but there is no database",
                            "a file in defaults.geo.databases"));
        }
        return geo.requiring(mistakes.geoNeeds().keySet());
    }

    /** Notes the need of a variable of a template or an expression, if it has one. */
    static void noteVariable(String name, Mistakes mistakes, ConfigLocation place) {
        if (name.equals(Variables.COUNTRY) || name.equals(Variables.ASN)) {
            mistakes.needs(name.equals(Variables.ASN) ? Geo.Attribute.ASN : Geo.Attribute.COUNTRY, place);
        }
    }

    /** The type with the entries for countries and ASNs. Pass what it has read to {@link #checkEntries}. */
    static ValueType<String> withEntries(ValueType<String> networks) {
        return networks.parsedBy(
                        text -> entry(text).or(() -> networks.apply(text)),
                        networks.expected() + "; or country:CODE or asn:NUMBER, such as country:DE")
                .also(new Syntax.Text("`country:CODE`, `asn:NUMBER`", "(?:country|asn):.+"));
    }

    private static Optional<String> entry(String text) {
        if (text.equals("country:unknown") || text.equals("asn:unknown")) {
            return Optional.of(text);
        }
        return Geo.Attribute.COUNTRY
                .valueIn(text)
                .filter(code -> code.matches("[A-Za-z ]{1,60}"))
                .map(code -> "country:" + code.strip().toUpperCase(Locale.ROOT))
                .or(() -> Geo.Attribute.ASN
                        .valueIn(text)
                        .map(number -> number.replaceFirst("(?i)^AS", ""))
                        .filter(number -> number.matches("[1-9]\\d{0,9}") && Long.parseLong(number) <= MAX_ASN)
                        .map(number -> "asn:" + number));
    }

    static void checkEntries(MappingReader fields, String field, List<String> entries) {
        for (String entry : entries) {
            for (Geo.Attribute attribute : Geo.Attribute.values()) {
                attribute.valueIn(entry).ifPresent(_ -> fields.mistakes().needs(attribute, fields.place(field)));
            }
            Geo.Attribute.COUNTRY
                    .valueIn(entry)
                    .filter(code -> !isCountry(code))
                    .ifPresent(code -> fields.mistake(
                            field,
                            "there is no country \"" + code + "\"" + hint(code),
                            "two letters of ISO 3166-1, or unknown"));
        }
    }

    /** The databases use XK for Kosovo, which has no code in the standard. */
    private static boolean isCountry(String code) {
        return code.equals(ClientLocation.UNKNOWN)
                || code.equals("XK")
                || Locale.getISOCountries(Locale.IsoCountryCode.PART1_ALPHA2).contains(code);
    }

    private static String hint(String code) {
        if (code.equals("EU")) {
            return "; list the member states";
        }
        return Optional.ofNullable(Map.of("UK", "GB", "EN", "GB", "EL", "GR", "JA", "JP", "UAE", "AE")
                        .get(code))
                .or(() -> Stream.of(Locale.getISOCountries())
                        .map(one -> new Locale.Builder().setRegion(one).build())
                        .filter(one -> one.getISO3Country().equals(code)
                                || one.getDisplayCountry(Locale.ENGLISH).equalsIgnoreCase(code))
                        .map(Locale::getCountry)
                        .findFirst())
                .map(meant -> "; did you mean \"" + meant + "\"?")
                .orElse("");
    }
}
