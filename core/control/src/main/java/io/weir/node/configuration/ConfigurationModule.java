package io.weir.node.configuration;

import io.weir.config.parse.Manifest;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.secrets.NamedSecrets;
import io.weir.node.usage.ClusterUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The admin resources of revisions, their files and secrets, routes and access. */
public final class ConfigurationModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        node.provide(Rollbacks.class, new Rollbacks());
        node.provide(StartFiles.class, new StartFiles());
    }

    @Override
    public void open(NodeContext node) {
        node.get(ConfigControl.class).watch(node.get(ClusterUsage.class), node.get(Rollbacks.class));
        node.addWarning(node.get(StartFiles.class)::warning);
        node.get(ConfigControl.class).logWarnings(node.get(StoredConsumers.class)::has);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        ConsumerStore consumers = admin.get(ConsumerStore.class);
        ConfigChanges.Services services = new ConfigChanges.Services(
                admin.ports().cluster(),
                admin.get(ClusterUsage.class),
                consumers,
                admin.changes(),
                admin.get(Rollbacks.class),
                admin.get(StartFiles.class));
        admin.add(admin.provide(
                ConfigResource.class, new ConfigResource(admin.system(), admin.config(), services, admin.blocking())));
        NamedSecrets secrets = admin.get(NamedSecrets.class);
        admin.add(new SecretResource(admin.system(), admin.config(), secrets, admin.blocking()));
        admin.status().addNotes(new BundleNotes(admin.config(), secrets));
        admin.add(new RouteResource(admin.config()));
        admin.add(new AccessResource(
                admin.config(), consumers.consumers(), admin.changes(), admin.blocking(), admin.clock()));
    }

    /** Reads each revision once. */
    private static final class BundleNotes implements Supplier<List<String>> {
        private final ConfigService config;
        private final NamedSecrets secrets;
        private String hash = "";
        private String files = "";

        BundleNotes(ConfigService config, NamedSecrets secrets) {
            this.config = config;
            this.secrets = secrets;
        }

        @Override
        public synchronized List<String> get() {
            ConfigService.Live live = config.live();
            if (!live.hash().equals(hash)) {
                Map<String, Manifest.Content> all = new HashMap<>();
                Parts.filesOf(live.configuration().text()).values().forEach(manifest -> all.putAll(manifest.files()));
                long bytes =
                        all.values().stream().mapToLong(Manifest.Content::size).sum();
                files = all.isEmpty()
                        ? ""
                        : "Bundled files: " + all.size() + ", with " + (bytes + 1023) / 1024 + " KiB (weir get files).";
                hash = live.hash();
            }
            int count = secrets.names().size();
            return Stream.of(files, count == 0 ? "" : "Named secrets: " + count + " (weir get secrets).")
                    .filter(note -> !note.isEmpty())
                    .toList();
        }
    }
}
