package io.weir.node.geo;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Geo;
import io.weir.config.parse.ConfigChecker;
import io.weir.node.state.CoreModule;
import io.weir.node.state.DataSources;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.ClientLocation;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Serves {@code defaults.geo}. All other features get the results from {@code RequestHead.clientLocation()}. */
public final class GeoModule implements CoreModule {
    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.serves(Geo.class);
        Geo geo = gateway.configuration().defaults().geo();
        if (!geo.databases().isEmpty()) {
            gateway.provide(
                    ClientLocation.Locator.class,
                    GeoLocator.open(geo, gateway.files(), gateway.service(DataSources.OfRevision.class)));
        }
    }

    /** A missing file is only a warning, because the check often runs on another machine than the nodes. */
    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig document, ConfigFiles files) {
        Geo geo = document.defaults().geo();
        List<String> warnings = new ArrayList<>();
        List<Set<Geo.Attribute>> available = new ArrayList<>();
        try {
            for (String name : geo.databases()) {
                if (Files.isReadable(files.path(name))) {
                    available.add(GeoDatabase.open(name, files.path(name)).attributes());
                } else {
                    warnings.add("defaults.geo.databases: " + name + " cannot be read here; every node needs it");
                }
            }
            if (warnings.isEmpty() && !available.isEmpty()) {
                GeoLocator.require(geo, available);
            }
            return new ConfigChecker.Findings(List.of(), warnings);
        } catch (StagingException e) {
            return new ConfigChecker.Findings(List.of(String.valueOf(e.getMessage())), warnings);
        }
    }
}
