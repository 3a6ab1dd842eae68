package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Certificate;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.config.parse.RevisionReader.ListId;
import io.weir.config.parse.RevisionReader.ParsedText;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.size.HeapGuard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The top-level lists of a configuration, filled during parsing. */
final class ConfigLists implements ListItemSink {
    final Map<String, Items<?>> all = new LinkedHashMap<>();
    final Items<Listener> listeners;
    final Items<Upstream> upstreams;
    final Items<Policy> policies;
    final Items<Api> apis;
    final Items<Route> routes;
    final Items<Consumer> consumers;
    final Items<Certificate> certificates;

    private final ReadContext reading;
    private final HeapGuard guard;
    private final ParsedText before;
    private final Deque<ListOffsets.Run<ListId>> leftOut;
    private final Map<ListId, ListOffsets.Collector> reusable = new HashMap<>();
    private final List<Policy> targets = new ArrayList<>();
    /** By part, in the order of the text. */
    private final Map<String, Integer> firstRoutes = new LinkedHashMap<>();

    private int partOffset;
    private int leftOutBefore;
    private boolean displaced;
    private boolean anchored;

    /** For a full parse. */
    ConfigLists(ReadContext reading, HeapGuard guard) {
        this(reading, guard, ParsedText.NONE, new ArrayDeque<>());
    }

    /** @param leftOut ranges omitted from the text, to be filled with the items of {@code before} */
    ConfigLists(ReadContext reading, HeapGuard guard, ParsedText before, Deque<ListOffsets.Run<ListId>> leftOut) {
        this.reading = reading;
        this.guard = guard;
        this.before = before;
        this.leftOut = leftOut;
        listeners = list("listeners", "The addresses on which the gateway accepts connections.", ListenerReader::read);
        upstreams = list("upstreams", "Groups of backends that serve the same requests.", UpstreamReader::read);
        policies = list(
                "policies",
                "Named rules, such as authentication and limits, that routes refer to.",
                ConfigLists::readPolicy);
        apis = list("apis", "APIs whose versions are served side by side.", ApiReader::read);
        routes = list(
                "routes",
                "The rules that say which requests go where.",
                fields -> RouteReader.read(fields, targets::add));
        consumers =
                list("consumers", "The callers that the gateway knows, with their credentials.", ConsumerReader::read);
        certificates = list(
                "certificates",
                "The certificates of listeners, and those that Weir presents to backends.",
                CertificateReader::read);
    }

    private <T> Items<T> list(String field, String meaning, Function<MappingReader, @Nullable T> read) {
        Items<T> items = new Items<>(meaning, read);
        all.put(field, items);
        return items;
    }

    /** Call before each part is parsed. */
    void enter(Parts.Segment part) {
        partOffset = part.offset();
        firstRoutes.put(part.name(), routes.items.size());
        for (String field : List.of("upstreams", "routes", "consumers")) {
            Items<?> list = Objects.requireNonNull(all.get(field));
            list.starts = new ListOffsets.Collector();
            reusable.put(new ListId(part.name(), field, list.items.size()), list.starts);
        }
    }

    @Override
    public boolean takes(String field) {
        return all.containsKey(field);
    }

    @Override
    public void take(String field, SyntaxNode item, ConfigPath path, int inPart) {
        guard.check();
        int offset = partOffset + inPart;
        while (!leftOut.isEmpty() && leftOut.element().at() <= offset) {
            ListOffsets.Run<ListId> run = leftOut.remove();
            displaced |= run.at() != offset || !run.list().field().equals(field);
            if (displaced) {
                return;
            }
            if (field.equals("routes")) {
                routes.again(run, before.document().routes());
            } else if (field.equals("upstreams")) {
                upstreams.again(run, before.document().upstreams());
            } else {
                consumers.again(run, before.document().consumers());
            }
            leftOutBefore += run.length();
        }
        Items<?> items = Objects.requireNonNull(all.get(field));
        items.starts.parsed(offset + leftOutBefore, item.at());
        items.take(item, path);
    }

    /**
     * Checks the reused items against those that were read; among themselves they are known to be valid. Call after all
     * items are read.
     */
    void checkReused() {
        GatewayConfig earlier = before.document();
        boolean sameReferences = listeners.items.equals(earlier.listeners())
                && upstreams.items.equals(earlier.upstreams())
                && policies.items.equals(earlier.policies());
        reading.checks().beginReused(routes.reused);
        for (Route route : routes.reused) {
            reading.names().declareReused(NameRegistry.Kind.ROUTE, route.name());
            if (!sameReferences) {
                RouteReader.registerReused(reading, route);
            }
        }
        // After the routes, because only names that are in use are declared.
        upstreams.reused.forEach(upstream -> UpstreamReader.registerReused(reading, upstream));
        consumers.reused.forEach(consumer -> ConsumerReader.registerReused(reading, consumer));
    }

    /** Adds the targets of routes to the policies. Call after all items are read. */
    void keepTargets() {
        Set<String> reused = new HashSet<>();
        for (Route route : routes.reused) {
            Optional<String> target = route.target();
            if (target.isPresent()) {
                reused.add(target.get());
            }
        }
        before.document().policies().stream()
                .filter(policy -> reused.contains(policy.name()))
                .forEach(targets::add);
        targets.sort(Comparator.comparing(Policy::name));
        policies.items.addAll(targets);
    }

    /** @param all the routes that were read */
    List<Route> outsideOf(String part, List<Route> all) {
        int index = List.copyOf(firstRoutes.keySet()).indexOf(part);
        if (index < 0) {
            return all;
        }
        List<Integer> starts = new ArrayList<>(firstRoutes.values());
        starts.add(all.size());
        List<Route> others = new ArrayList<>(all.subList(0, starts.get(index)));
        others.addAll(all.subList(starts.get(index + 1), all.size()));
        return others;
    }

    /** Whether every omitted range lined up with an item boundary of its list. */
    boolean isWhole() {
        return !displaced && leftOut.isEmpty();
    }

    @Override
    public void anchor() {
        anchored = true;
    }

    /** The offsets of upstreams, routes and consumers in the full text; empty if anchors prevent their reuse. */
    ListOffsets<ListId> offsets(String text) {
        Map<ListId, int[]> starts = new HashMap<>();
        reusable.forEach((list, collector) -> starts.put(list, collector.starts()));
        return new ListOffsets<>(text, anchored ? Map.of() : starts);
    }

    /** Reads one of {@code policies}. Null if it is not a valid policy. */
    private static @Nullable Policy readPolicy(MappingReader fields) {
        String name = fields.reading()
                .names()
                .declare(
                        NameRegistry.Kind.POLICY,
                        fields.about("The name by which routes, APIs and listeners refer to the policy."
                                + " Beside it, a policy has exactly one of the other fields."));
        List<Optional<? extends Policy>> read = PolicyKind.where(false).stream()
                .<Optional<? extends Policy>>map(kind -> kind.reader().apply(name, fields))
                .toList();
        fields.elsewhere("jwt", "authenticate: { jwt: … }")
                .elsewhere("quota", "rate-limit: { quota: … }")
                .elsewhere("mirror", "mirror of a route")
                .reserved("body", "timeout")
                .end();
        if (PolicyKind.where(false).stream()
                        .filter(kind -> fields.has(kind.word()))
                        .count()
                != 1) {
            String kinds =
                    PolicyKind.where(false).stream().map(PolicyKind::word).collect(Collectors.joining(", "));
            fields.mistakes().add(fields.place(), "a policy must have exactly one kind", "one of " + kinds);
        }
        return read.stream().flatMap(Optional::stream).findFirst().orElse(null);
    }

    final class Items<T> {
        final String meaning;
        final List<T> items = new ArrayList<>();
        private final List<T> reused = new ArrayList<>();
        private final Function<MappingReader, @Nullable T> read;
        private ListOffsets.Collector starts = new ListOffsets.Collector();

        /** @param read returns null for an invalid item that has no placeholder */
        Items(String meaning, Function<MappingReader, @Nullable T> read) {
            this.meaning = meaning;
            this.read = read;
        }

        void take(SyntaxNode item, ConfigPath path) {
            T value = read.apply(MappingReader.of(reading, item, path, "a mapping"));
            if (value != null) {
                items.add(value);
            }
        }

        private void again(ListOffsets.Run<ListId> run, List<T> earlier) {
            List<T> unchanged =
                    earlier.subList(run.list().first() + run.from(), run.list().first() + run.to());
            items.addAll(unchanged);
            reused.addAll(unchanged);
            starts.reused(run, before.offsets());
        }
    }
}
