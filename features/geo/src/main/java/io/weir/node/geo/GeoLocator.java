package io.weir.node.geo;

import io.weir.config.model.Geo;
import io.weir.node.state.DataSources;
import io.weir.node.support.FilePoller;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.ClientLocation;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The databases of a revision. The first that has a value for an address counts. */
final class GeoLocator implements ClientLocation.Locator {
    private final GeoFile[] files;

    private GeoLocator(GeoFile[] files) {
        this.files = files;
    }

    /** @throws StagingException if a file cannot be used, or none has what the configuration needs */
    static ClientLocation.Locator open(Geo geo, ConfigFiles folder, DataSources.OfRevision sources) {
        GeoFile[] files = geo.databases().stream()
                .map(name -> sources.open(
                        GeoFile.class,
                        folder.path(name).toString(),
                        FilePoller.INTERVAL,
                        copy -> new GeoFile(name, folder.path(name), copy)))
                .toArray(GeoFile[]::new);
        require(geo, Stream.of(files).map(GeoFile::attributes).toList());
        return new GeoLocator(files);
    }

    /** @param available by database */
    static void require(Geo geo, List<Set<Geo.Attribute>> available) {
        for (Geo.Attribute attribute : geo.required()) {
            if (available.stream().noneMatch(attributes -> attributes.contains(attribute))) {
                throw new StagingException(
                        "defaults.geo.databases: the configuration uses the client's " + attribute.word()
                                + ", which is not in " + String.join(" or ", geo.databases()) + " (expected also "
                                + (attribute == Geo.Attribute.ASN ? "an ASN" : "a Country or City") + " database)");
            }
        }
    }

    @Override
    public ClientLocation locate(byte[] address) {
        ClientLocation found = files[0].locate(address);
        for (int i = 1; i < files.length; i++) {
            Set<Geo.Attribute> offered = files[i].attributes();
            boolean country = found.country().isEmpty() && offered.contains(Geo.Attribute.COUNTRY);
            boolean asn = found.asn() == 0 && offered.contains(Geo.Attribute.ASN);
            if (country || asn) {
                ClientLocation more = files[i].locate(address);
                found = new ClientLocation((country ? more : found).country(), (asn ? more : found).asn());
            }
        }
        return found;
    }

    @Override
    public int version() {
        int sum = 0;
        for (GeoFile file : files) {
            sum += file.version();
        }
        return sum;
    }
}
