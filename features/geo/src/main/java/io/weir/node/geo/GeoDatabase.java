package io.weir.node.geo;

import com.maxmind.db.InvalidNetworkException;
import com.maxmind.db.Metadata;
import com.maxmind.db.Networks;
import com.maxmind.db.Reader;
import io.weir.config.model.Geo;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.ClientLocation;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** One file, mapped into memory outside of the heap. The file must not change. Thread-safe. */
final class GeoDatabase {
    /** The format has no checksum, and a database of cities has millions of networks. So only some are read at first. */
    private static final int SAMPLES = 2048;

    private static final int LAYOUT_SAMPLES = 32;

    /** No node of the search tree points to node 0, and no record begins with zeros. */
    private static final int HOLE_BYTES = 256;

    /** Fewer known samples say nothing about the coverage. */
    private static final int MIN_KNOWN = 50;

    /** The first bytes of the blocks from which most IPv6 networks are assigned. */
    private static final int[] IPV6_BLOCKS = {0x24, 0x26, 0x2a};

    private final int knownIpv4;
    private final int knownIpv6;
    private final Reader reader;
    private final Class<? extends GeoRecords.Layout> layout;
    private final Set<Geo.Attribute> attributes = EnumSet.noneOf(Geo.Attribute.class);

    private GeoDatabase(Path file) throws IOException, InvalidNetworkException {
        requireNoHole(file);
        reader = new Reader(file.toFile());
        boolean flat = false;
        Networks<Object> first = reader.networks(Object.class);
        for (int i = 0; i < LAYOUT_SAMPLES && first.hasNext(); i++) {
            flat |= GeoRecords.isFlat(first.next().data());
        }
        layout = flat ? GeoRecords.Flat.class : GeoRecords.Nested.class;
        Networks<? extends GeoRecords.Layout> networks = reader.networks(layout);
        for (int i = 0; i < SAMPLES && networks.hasNext(); i++) {
            note(networks.next().data().location());
        }
        int ipv4 = 0;
        int ipv6 = 0;
        for (int i = 0; i < SAMPLES; i++) {
            int spread = i * 0x9E3779B1; // the golden ratio spreads the addresses evenly
            int prefix = IPV6_BLOCKS[i % IPV6_BLOCKS.length] << 24 | spread >>> 14;
            ipv4 += note(locate(ByteBuffer.allocate(4).putInt(spread).array())) ? 1 : 0;
            ipv6 += note(locate(ByteBuffer.allocate(16).putInt(prefix).array())) ? 1 : 0;
        }
        knownIpv4 = ipv4;
        knownIpv6 = ipv6;
    }

    /** A crash or a download in segments leaves blocks of zeros. The reader takes them for networks without data. */
    private static void requireNoHole(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[64 * 1024];
            int zeros = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                for (int i = 0; i < count; i++) {
                    zeros = buffer[i] == 0 ? zeros + 1 : 0;
                    if (zeros == HOLE_BYTES) {
                        throw new IOException("it has a block of zeros");
                    }
                }
            }
        }
    }

    /** What this database lacks of the one that it is to replace. */
    Optional<String> lossSince(GeoDatabase former) {
        if (former.knownIpv4 >= MIN_KNOWN && knownIpv4 < former.knownIpv4 / 4) {
            return Optional.of("most IPv4 addresses");
        }
        if (former.knownIpv6 >= MIN_KNOWN && knownIpv6 < former.knownIpv6 / 4) {
            return Optional.of("most IPv6 addresses");
        }
        return former.attributes.stream()
                .filter(one -> !attributes.contains(one))
                .map(one -> "the " + one.word())
                .findFirst();
    }

    /** @throws StagingException if it is no database of countries or networks */
    static GeoDatabase open(String name, Path file) {
        GeoDatabase database;
        try {
            database = new GeoDatabase(file);
        } catch (IOException | InvalidNetworkException | RuntimeException e) {
            LoggerFactory.getLogger(GeoDatabase.class).debug("the failure of {}", name, e);
            throw new StagingException(
                    name
                            + ": is incomplete, damaged or of another format (expected an unpacked .mmdb file of countries or ASNs)");
        }
        if (database.attributes.isEmpty()) {
            throw new StagingException(
                    name + ": has neither countries nor ASNs (expected a Country, City or ASN database)");
        }
        return database;
    }

    /** Returns whether anything is known of the sample. */
    private boolean note(ClientLocation sample) {
        if (!sample.country().isEmpty()) {
            attributes.add(Geo.Attribute.COUNTRY);
        }
        if (sample.asn() != 0) {
            attributes.add(Geo.Attribute.ASN);
        }
        return !sample.country().isEmpty() || sample.asn() != 0;
    }

    Set<Geo.Attribute> attributes() {
        return attributes;
    }

    Metadata metadata() {
        return reader.getMetadata();
    }

    ClientLocation locate(byte[] address) throws IOException {
        InetAddress client = InetAddress.getByAddress(address);
        // The reader would take the first 32 bits for an IPv4 address.
        if (client instanceof Inet6Address && metadata().ipVersion() == 4) {
            return ClientLocation.NOWHERE;
        }
        GeoRecords.Layout found = reader.get(client, layout);
        return found == null ? ClientLocation.NOWHERE : found.location();
    }
}
