package io.weir.protocol.http;

/** The country and the autonomous system of an address. Immutable. */
public final class ClientLocation {
    /** Stands for a missing value in conditions, keys and usage. */
    public static final String UNKNOWN = "unknown";

    public static final ClientLocation NOWHERE = new ClientLocation("", 0);

    private final String country;
    private final long asn;
    private final String asnText;
    private final byte[] countryKey;
    private final byte[] asnKey;

    /** Finds locations in the databases of a revision. Thread-safe. */
    public interface Locator {
        /** @param address 4 or 16 bytes */
        ClientLocation locate(byte[] address);

        /** Changes when a database is replaced. */
        int version();
    }

    public ClientLocation(String country, long asn) {
        this.country = country;
        this.asn = asn;
        asnText = asn == 0 ? UNKNOWN : Long.toString(asn);
        countryKey = Octets.ascii(countryText());
        asnKey = Octets.ascii(asnText);
    }

    /** Two capitals of ISO 3166-1; empty if it is unknown. */
    public String country() {
        return country;
    }

    /** 0 if it is unknown (RFC 7607). */
    public long asn() {
        return asn;
    }

    /** The code, or {@link #UNKNOWN}. */
    public String countryText() {
        return country.isEmpty() ? UNKNOWN : country;
    }

    /** The number, or {@link #UNKNOWN}. */
    public String asnText() {
        return asnText;
    }

    /** The bytes of {@link #countryText}; not to be modified. */
    public byte[] countryKey() {
        return countryKey;
    }

    /** The bytes of {@link #asnText}; not to be modified. */
    public byte[] asnKey() {
        return asnKey;
    }
}
