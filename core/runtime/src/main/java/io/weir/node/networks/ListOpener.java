package io.weir.node.networks;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Route;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueParsers;
import io.weir.node.state.AddressLists;
import io.weir.node.state.CoreModule;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Opens the lists of networks of one compilation, which has it as a service. Blocks; not thread-safe. */
public final class ListOpener {
    /** Stands for a denying list that has never been read. */
    private static final AddressSet EVERYONE = AddressSet.parse(List.of("0.0.0.0/0", "::/0"));

    private final CoreModule.CoreGateway gateway;
    private final Map<String, AddressLists.Source> opened = new HashMap<>();

    public ListOpener(CoreModule.CoreGateway gateway) {
        this.gateway = gateway;
    }

    public AddressLists.Networks open(List<String> entries) {
        return open(entries, AddressPolicy.REFRESH);
    }

    /**
     * For a field that gives its clients more than others get, such as {@code allow} or {@code trusted}.
     *
     * @param refresh the time between downloads
     * @throws StagingException if a list cannot be used
     */
    public AddressLists.Networks open(List<String> entries, Duration refresh) {
        AddressLists lists = sources(entries, entry -> list(entry, refresh).granting());
        opened.putAll(lists.byEntry());
        return lists.of(entries);
    }

    /** As {@link #open}, for a field whose clients are rejected. */
    public AddressLists.Networks openDenied(List<String> entries, Duration refresh) {
        return denied(entries, refresh).of(entries);
    }

    private AddressLists denied(List<String> entries, Duration refresh) {
        return sources(entries, entry -> {
            AddressList list = list(entry, refresh);
            if (list.isBlank()
                    && !list.isKnown()
                    && gateway.service(DataSources.OfRevision.class).isNew(list)) {
                throw new StagingException(String.valueOf(
                        new AddressListParser.BlankException(list.status().name()).getMessage()));
            }
            return list;
        });
    }

    /** For the lists in {@code match}. One counts as denying if all its routes reject its clients, or serve only the others. */
    public void openMatched(List<String> entries) {
        if (entries.isEmpty()) {
            return;
        }
        Set<String> denying = matched(true);
        denying.removeAll(matched(false));
        denied(entries.stream().filter(denying::contains).toList(), AddressPolicy.REFRESH)
                .byEntry()
                .forEach((entry, list) -> opened.putIfAbsent(entry, () -> list.isKnown() ? list.networks() : EVERYONE));
        open(entries.stream().filter(entry -> !denying.contains(entry)).toList());
    }

    /** The lists whose clients a route rejects, or else those whose clients one serves. */
    private Set<String> matched(boolean rejected) {
        return gateway.configuration().routes().stream()
                .filter(route -> route.match().mayHaveAddressLists())
                .flatMap(route -> denying(route.match(), rejects(route) == rejected))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static boolean rejects(Route route) {
        return route.files().isEmpty() && route.action() instanceof Route.Action.Respond fixed && fixed.status() >= 400;
    }

    private static Stream<String> denying(Route.Match match, boolean rejects) {
        return Stream.concat(
                rejects ? match.extras().addresses().stream() : Stream.empty(),
                match.extras().not().stream().flatMap(negated -> denying(negated, !rejects)));
    }

    private static AddressLists sources(List<String> entries, Function<String, AddressLists.Source> opener) {
        Map<String, AddressLists.Source> own = new HashMap<>();
        for (String entry : entries) {
            if (AddressPolicy.isList(entry)) {
                own.put(entry, opener.apply(entry));
            }
        }
        return new AddressLists(own);
    }

    /** Those that were opened so far for listeners and the conditions of routes. */
    public AddressLists opened() {
        return new AddressLists(opened);
    }

    private AddressList list(String entry, Duration refresh) {
        DataSources.OfRevision sources = gateway.service(DataSources.OfRevision.class);
        if (!AddressPolicy.isDownloaded(entry)) {
            Path path = gateway.files().path(entry);
            return sources.open(
                    FileList.class,
                    path.toString(),
                    refresh,
                    copy -> new FileList(AddressPolicy.shown(entry), path, copy, gateway.clock()));
        }
        URI url = url(entry, gateway.secrets());
        return sources.open(
                DownloadedList.class,
                url.toString(),
                refresh,
                copy -> new DownloadedList(
                        AddressPolicy.shown(entry),
                        url,
                        copy,
                        gateway.service(HttpCalls.Downloads.class),
                        sources.copies(),
                        gateway.clock()));
    }

    private static URI url(String entry, Secrets secrets) {
        try {
            String text = AddressPolicy.isUrl(entry)
                    ? entry
                    : new String(secrets.read(ValueParsers.secretRef(entry).orElseThrow()), StandardCharsets.UTF_8);
            return ServerUrls.any(text.strip())
                    .orElseThrow(() -> new StagingException(entry + ": is not " + ServerUrls.ANY
                            + (AddressPolicy.isUrl(entry)
                                    ? ""
                                    : " (expected file: or bundle: for the networks themselves)")));
        } catch (IOException e) {
            throw new StagingException(entry + ": cannot be read on this node: " + e.getMessage());
        }
    }
}
