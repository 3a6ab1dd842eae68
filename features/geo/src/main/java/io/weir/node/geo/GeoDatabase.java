package io.weir.node.geo;

import com.maxmind.db.InvalidNetworkException;
import com.maxmind.db.Metadata;
import com.maxmind.db.Networks;
import com.maxmind.db.Reader;
import io.weir.config.model.Geo;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.ClientLocation;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** One file, mapped into memory outside of the heap. The file must not change. Thread-safe. */
final class GeoDatabase {
    /** The format has no checksum, and a database of cities has millions of networks. So only some are read at first. */
    private static final int SAMPLES = 2048;

    private static final int LAYOUT_SAMPLES = 32;

    private final Reader reader;
    private final Class<? extends GeoRecords.Layout> layout;
    private final Set<Geo.Attribute> attributes = EnumSet.noneOf(Geo.Attribute.class);

    private GeoDatabase(Path file) throws IOException, InvalidNetworkException {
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
        for (int i = 0; i < SAMPLES; i++) {
            // The golden ratio spreads the addresses evenly.
            note(locate(ByteBuffer.allocate(4).putInt(i * 0x9E3779B1).array()));
        }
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

    private void note(ClientLocation sample) {
        if (!sample.country().isEmpty()) {
            attributes.add(Geo.Attribute.COUNTRY);
        }
        if (sample.asn() != 0) {
            attributes.add(Geo.Attribute.ASN);
        }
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
