package io.weir.node.geo;

import com.maxmind.db.MaxMindDbParameter;
import io.weir.protocol.http.ClientLocation;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The layouts of records. The reader skips all other fields, such as the names of cities. It needs public classes. */
public final class GeoRecords {
    private static final Pattern ASN = Pattern.compile("(?:AS)?(\\d{1,10})");

    private GeoRecords() {}

    interface Layout {
        ClientLocation location();
    }

    /** Of MaxMind and DB-IP. */
    public record Nested(
            @MaxMindDbParameter(name = "country") @Nullable Country country,

            @MaxMindDbParameter(name = "registered_country") @Nullable
            Country registered,

            @MaxMindDbParameter(name = "autonomous_system_number") @Nullable
            Object number,

            @MaxMindDbParameter(name = "traits") @Nullable Traits traits)
            implements Layout {
        /** Anycast networks have only the country of their registration. */
        @Override
        public ClientLocation location() {
            Country found = country == null ? registered : country;
            return of(found == null ? null : found.code, number == null && traits != null ? traits.number : number);
        }
    }

    public record Country(
            @MaxMindDbParameter(name = "iso_code") @Nullable String code) {}

    public record Traits(
            @MaxMindDbParameter(name = "autonomous_system_number") @Nullable
            Object number) {}

    /** Of IPinfo and ip-location-db. Beside {@code country_code}, {@code country} is a name. */
    public record Flat(
            @MaxMindDbParameter(name = "country_code") @Nullable
            Object code,

            @MaxMindDbParameter(name = "country") @Nullable Object country,
            @MaxMindDbParameter(name = "asn") @Nullable Object asn,

            @MaxMindDbParameter(name = "autonomous_system_number") @Nullable
            Object number)
            implements Layout {
        @Override
        public ClientLocation location() {
            return of(code == null ? country : code, asn == null ? number : asn);
        }
    }

    static boolean isFlat(@Nullable Object record) {
        return record instanceof Map<?, ?> fields
                && (fields.containsKey("country_code")
                        || fields.containsKey("asn")
                        || fields.get("country") instanceof String);
    }

    /** Only codes and numbers get through, because the values reach headers and logs. */
    private static ClientLocation of(@Nullable Object country, @Nullable Object asn) {
        return new ClientLocation(country instanceof String code && isCountry(code) ? code : "", number(asn));
    }

    /** DB-IP has ZZ for reserved networks. */
    private static boolean isCountry(String code) {
        return code.length() == 2 && isCapital(code.charAt(0)) && isCapital(code.charAt(1)) && !code.equals("ZZ");
    }

    private static boolean isCapital(char letter) {
        return letter >= 'A' && letter <= 'Z';
    }

    private static long number(@Nullable Object asn) {
        if (asn instanceof String text) {
            Matcher digits = ASN.matcher(text);
            return digits.matches() ? Long.parseLong(digits.group(1)) : 0;
        }
        return asn instanceof Number number ? Math.max(0, number.longValue()) : 0;
    }
}
