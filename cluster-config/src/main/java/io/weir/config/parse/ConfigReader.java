package io.weir.config.parse;

import io.weir.config.access.SharedSubjects;
import io.weir.config.model.Alert;
import io.weir.config.model.BackupSchedule;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.GatewayConfig.Defaults;
import io.weir.config.model.Plan;
import io.weir.config.model.Webhook;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import io.weir.config.parse.UpstreamReader.PathHandlingReader;
import io.weir.config.size.HeapGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses and validates a YAML or JSON configuration, reporting all errors at once. Stateless, thread-safe. */
public final class ConfigReader {
    /** Enough for about 100,000 routes. */
    public static final int MAX_CHARACTERS = 16 * 1024 * 1024;

    private static final String VERSION = "weir: 1, the version of the configuration format";

    private ConfigReader() {}

    /**
     * @param text one text, or the stored form of {@link Parts}
     * @param fileName used in errors; {@code .json} forces JSON, otherwise the format is detected
     * @throws io.weir.config.size.HeapGuard.HeapFullException if the heap is too small for the configuration
     */
    public static ParseResult read(String text, String fileName) {
        return read(text, fileName, HeapGuard.start());
    }

    /** As {@link #read}, but accepts the {@link StoredMistakes}. */
    public static ParseResult readTolerantly(String text, String fileName) {
        return read(text, fileName, ReadContext.tolerant(fileName));
    }

    /** As {@link #read}, but accepts the {@link SharedSubjects}, for which the release before has no field. */
    public static ParseResult readBeforeUpdate(String text, String fileName) {
        ReadContext reading = ReadContext.of(fileName);
        reading.checks().tolerate(SharedSubjects::isReason);
        return read(text, fileName, reading);
    }

    static ParseResult read(String text, String fileName, ReadContext reading) {
        return read(text, fileName, reading, new ConfigLists(reading, HeapGuard.start()));
    }

    static ParseResult read(String text, String fileName, HeapGuard guard) {
        ReadContext reading = ReadContext.of(fileName);
        return read(text, fileName, reading, new ConfigLists(reading, guard));
    }

    static ParseResult read(String text, String fileName, ReadContext reading, ConfigLists lists) {
        Mistakes mistakes = reading.mistakes();
        List<Parts.Segment> parts = Parts.segments(text);
        reading.bundle().use(Parts.filesOf(text));
        List<MappingReader> roots = new ArrayList<>();
        for (Parts.Segment part : parts) {
            mistakes.enter(part.name());
            lists.enter(part);
            try {
                roots.add(root(
                        reading, tree(part.text(), part.name().isEmpty() ? fileName : "", mistakes, lists), lists));
            } catch (SyntaxException e) {
                mistakes.add(e.at(), "", e.reason(), remedy(e.reason()));
            }
        }
        if (roots.size() < parts.size()) {
            return ParseResult.invalid(mistakes.explained(parts));
        }
        GatewayConfig document = document(reading, roots, lists);
        if (mistakes.isEmpty()) {
            // Kubernetes objects have the meaning that their APIs prescribe, and must not close the routes of others.
            document = document.with(
                    document.routes(),
                    StoredMistakes.closedRoutes(
                            document.with(lists.outsideOf(Parts.CONTROLLER, document.routes()), Map.of())));
            reading.checks().reject(document.closed(), document.policies());
            reading.checks().reject(SharedSubjects.undecided(document), document.policies());
        }
        return mistakes.isEmpty()
                ? ParseResult.of(document, reading.names().places(NameRegistry.Kind.POLICY))
                : ParseResult.invalid(mistakes.explained(parts));
    }

    /** The parsers say what they found, but not what to write. */
    private static String remedy(String reason) {
        return Stream.of(
                        Map.entry("but got {", "quotes around a value with braces, as in \"/users/{id}\""),
                        Map.entry("unexpected character found", "quotes around a value that begins with * or &"),
                        Map.entry(
                                "expected <block end>",
                                "the same indentation as the other entries of its mapping or list"),
                        Map.entry("second YAML document", "one document, with --- only at its beginning"),
                        Map.entry("character '`'", "the text without Markdown fences"),
                        Map.entry("ALLOW_COMMENTS", "JSON without comments, or YAML"),
                        Map.entry(
                                "was expecting double-quote",
                                "a name in double quotes, and no comma after the last field"))
                .filter(hint -> reason.contains(hint.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("a configuration in YAML or JSON");
    }

    static SyntaxNode tree(String text, String fileName, Mistakes mistakes, ListItemSink lists) throws SyntaxException {
        if (text.length() > MAX_CHARACTERS) {
            String message = "has " + text.length() + " characters, more than " + MAX_CHARACTERS;
            throw new SyntaxException(Position.START, message);
        }
        boolean named = fileName.toLowerCase(Locale.ROOT).endsWith(".json");
        boolean json = named || ConfigText.isJson(text);
        return json ? JsonTree.read(text, mistakes, lists) : YamlTree.read(text, mistakes, lists);
    }

    private static MappingReader root(ReadContext reading, SyntaxNode tree, ConfigLists lists) {
        MappingReader fields = MappingReader.of(reading, tree, ConfigPath.ROOT, "a mapping that begins with weir: 1");
        fields.about("The version of the configuration format.")
                .required("weir", ValueType.integer(1, 1).expecting(VERSION), 1);
        lists.all.forEach((field, list) -> fields.about(list.meaning).items(field, "mappings", (item, path) -> {
            list.take(item, path); // not streamed, because the list is an alias
            return list;
        }));
        return fields;
    }

    /** @param roots of all parts, {@code main} first */
    private static GatewayConfig document(ReadContext reading, List<MappingReader> roots, ConfigLists lists) {
        Defaults defaults = roots.getFirst()
                .about("Settings for the whole gateway. Only the part `main` may have them.")
                .child("defaults", "a mapping such as { authorize: deny }")
                .map(ConfigReader::readDefaults)
                .orElse(Defaults.NONE);
        for (MappingReader fields : roots.subList(1, roots.size())) {
            if (fields.tree("defaults") != null) {
                fields.mistake("defaults", "applies to all parts", "defaults in the part main only");
            }
        }
        lists.keepTargets();
        List<Plan> plans = PlanReader.readAll(roots, lists, defaults.deniesWithoutRule());
        ReachReader.applyDefault(defaults.scope(), lists, plans);
        List<Webhook> webhooks = WebhookReader.readAll(roots);
        List<BackupSchedule> backups = BackupReader.readAll(roots);
        List<Alert> alerts = new ArrayList<>();
        for (MappingReader fields : roots) {
            alerts.addAll(AlertReader.readAll(fields, lists, alerts.size()));
            fields.elsewhere("caches", "a policy with cache in policies")
                    .reserved("clusters", "secrets")
                    .elsewhere("plugins", "the node setting weir.plugins.dir, and the plugin's kind in policies")
                    .end();
        }
        lists.checkReused();
        reading.names().check();
        reading.checks().check(lists.policies.items, lists.upstreams.items);
        return new GatewayConfig(
                lists.listeners.items,
                lists.upstreams.items,
                lists.policies.items,
                lists.apis.items,
                lists.routes.items,
                lists.consumers.items,
                lists.certificates.items,
                alerts,
                plans,
                webhooks,
                backups,
                defaults.withGeo(GeoReader.checked(defaults.geo(), reading.mistakes())));
    }

    /** Reads {@code defaults}. */
    private static Defaults readDefaults(MappingReader fields) {
        Defaults defaults = new Defaults(
                fields.about("With `deny`, routes without an `authorize` policy [return"
                                + " 403](reference/policies/authorize.md#deny-by-default).")
                        .valueOr("authorize", ValueType.either("deny", "allow"), false),
                PathHandlingReader.read(
                        fields.about("Which [spellings of a path](reference/paths.md) the backends treat as"
                                + " equal. An upstream can override this with its own `paths`."),
                        false),
                ConcurrencyReader.importanceOfPlans(fields),
                ScopeReader.ofParts(fields),
                fields.about("The currency of all prices and budgets, such as `USD`. Reports and"
                                + " errors name it. Changing it converts no amount.")
                        .valueOr(
                                "currency",
                                ValueType.matching(
                                        "name", Pattern.compile("[A-Za-z]{1,20}"), "letters, such as USD or credits"),
                                ""),
                ReachReader.ofDefaults(fields),
                GeoReader.ofDefaults(fields));
        fields.reserved("timeouts", "limits", "policies", "retry").end();
        return defaults;
    }
}
