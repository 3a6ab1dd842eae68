package io.weir.node.protection;

import io.weir.config.model.AddressPolicy;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueParsers;
import io.weir.node.state.CoreModule;
import io.weir.node.state.DataSource;
import io.weir.node.state.DataSources;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.decide.AddressSet;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A list of networks that changes without a revision. */
interface AddressList extends DataSource {
    /** The last good contents. Does not block. */
    AddressSet networks();

    /** The lists among the entries of a policy. Blocks. */
    static AddressList[] open(List<String> entries, Duration refresh, CoreModule.CoreGateway gateway) {
        DataSources.OfRevision sources = gateway.service(DataSources.OfRevision.class);
        List<AddressList> lists = new ArrayList<>();
        for (String entry : entries) {
            if (entry.startsWith("file:")) {
                Path path = gateway.files().path(entry);
                lists.add(sources.open(
                        FileList.class,
                        path.toString(),
                        refresh,
                        copy -> new FileList(entry, path, copy, gateway.clock())));
            } else if (AddressPolicy.isDownloaded(entry)) {
                URI url = url(entry, gateway.secrets());
                lists.add(sources.open(
                        DownloadedList.class,
                        url.toString(),
                        refresh,
                        copy -> new DownloadedList(
                                AddressPolicy.shown(entry),
                                url,
                                copy,
                                gateway.service(HttpCalls.Downloads.class),
                                sources.copies(),
                                gateway.clock())));
            }
        }
        return lists.toArray(AddressList[]::new);
    }

    private static URI url(String entry, Secrets secrets) {
        try {
            String text = AddressPolicy.isUrl(entry)
                    ? entry
                    : new String(secrets.read(ValueParsers.secretRef(entry).orElseThrow()), StandardCharsets.UTF_8);
            return ServerUrls.any(text.strip())
                    .orElseThrow(() -> new StagingException(entry + ": is not " + ServerUrls.ANY));
        } catch (IOException e) {
            throw new StagingException(entry + ": cannot be read on this node: " + e.getMessage());
        }
    }
}
