package io.weir.node.files;

import io.weir.config.model.StaticFiles;
import io.weir.node.compression.CodingPolicy;
import io.weir.node.compression.CompressFilter;
import io.weir.node.state.CoreModule;
import io.weir.node.state.UnservedFiles;

/** The target {@code files} of routes. */
public final class FilesModule implements CoreModule {
    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.serves(StaticFiles.class);
        filters.target((route, fallback) -> route.files().map(folder -> {
            CompressFilter compress = gateway.firstPolicy(route.policies(), CodingPolicy.Compress.class)
                    .map(CompressFilter::new)
                    .orElse(null);
            return new FilesFilter(
                    gateway.files().path(folder.root()),
                    gateway.service(UnservedFiles.class),
                    folder,
                    route.match().pathRegex().isPresent(),
                    fallback,
                    compress,
                    gateway.clock());
        }));
    }
}
