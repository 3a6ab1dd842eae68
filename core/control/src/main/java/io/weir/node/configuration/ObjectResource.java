package io.weir.node.configuration;

import static io.weir.node.support.Waits.runOn;

import io.weir.config.parse.ConfigText;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.config.parse.TextFields;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.TextBody;
import io.weir.node.configuration.ConfigChange.Target;
import io.weir.protocol.admin.ObjectsReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/config/{section}}: single objects, and single endpoints of upstreams. */
final class ObjectResource {
    private static final String OBJECT = "/v1/config/{section}/{name}";
    private static final String ENDPOINT = "/v1/config/upstreams/{name}/endpoints/{endpoint}";
    private static final long MAX_BYTES = 1 << 20;

    private final ActorSystem<?> system;
    private final ConfigService config;
    private final ConfigChanges changes;
    private final PartIndex index;
    private final Executor blocking;

    /** From the present value to the wanted one. Empty means that there is none. */
    private interface Update extends UnaryOperator<Optional<SyntaxNode>> {}

    ObjectResource(
            ActorSystem<?> system, ConfigService config, ConfigChanges changes, PartIndex index, Executor blocking) {
        this.system = system;
        this.config = config;
        this.changes = changes;
        this.index = index;
        this.blocking = blocking;
    }

    void register(AdminRoutes routes) {
        routes.add("GET", "/v1/config/{section}", AdminRole.VIEWER, "lists the objects of a section", this::list);
        register(routes, OBJECT, "an object");
        register(routes, ENDPOINT, "an endpoint");
    }

    private void register(AdminRoutes routes, String path, String noun) {
        routes.add("GET", path, AdminRole.VIEWER, noun + " as it is configured", this::get)
                .addWithBody("PUT", path, AdminRole.ADMIN, "creates or replaces " + noun, this::put)
                .alsoForParts()
                .addWithBody("PATCH", path, AdminRole.ADMIN, "changes fields of " + noun, this::patch)
                .alsoForParts()
                .add("DELETE", path, AdminRole.ADMIN, "deletes " + noun, this::delete)
                .alsoForParts();
    }

    private static String section(AdminRequest call) {
        String section = call.path().getOrDefault("section", "upstreams");
        if (!PartText.SECTIONS.contains(section)) {
            throw AdminException.notFound(
                    "section", "There is no section \"" + section + "\".", String.join(", ", PartText.SECTIONS));
        }
        return section;
    }

    private static Target target(AdminRequest call) {
        return new Target(section(call), call.segment("name"));
    }

    private static boolean isEndpoint(AdminRequest call) {
        return call.path().containsKey("endpoint");
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("part");
        String section = section(call);
        Live live = ConfigProblems.requireLive(config);
        return runOn(
                blocking,
                () -> AdminResponses.json(
                        200,
                        new ObjectsReport(
                                live.revision(),
                                section,
                                objects(call, section, live.configuration().parts()))));
    }

    private List<ObjectsReport.Item> objects(AdminRequest call, String section, Parts parts) {
        List<ObjectsReport.Item> objects = new ArrayList<>();
        for (String part : call.query("part").map(Set::of).orElse(parts.texts().keySet())) {
            ConfigResource.existing(parts, part);
            for (PartText.Item item : index.of(parts, part).items(section)) {
                objects.add(new ObjectsReport.Item(
                        item.name(), part, ChangeOptions.entityTag(item.json()), shown(call, part, item.json())));
            }
        }
        return objects;
    }

    private static String shown(AdminRequest call, String part, String json) {
        SyntaxNode value = SyntaxNodes.fromJson(json);
        SyntaxNode typed = isEndpoint(call) ? typedEndpoint(value) : TextFields.typed(section(call), value);
        return ConfigText.json(call.caller().owns(part) ? typed : ConfigText.withoutSecrets(section(call), typed));
    }

    private static SyntaxNode typedEndpoint(SyntaxNode endpoint) {
        SyntaxNode upstream = SyntaxNodes.mapping(Map.of("endpoints", SyntaxNodes.list(List.of(endpoint))));
        return SyntaxNodes.items(SyntaxNodes.field(TextFields.typed("upstreams", upstream), "endpoints"))
                .getFirst();
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery();
        Target target = target(call);
        Live live = ConfigProblems.requireLive(config);
        return runOn(blocking, () -> read(call, target, live.configuration().parts()));
    }

    private HttpResponse read(AdminRequest call, Target target, Parts parts) {
        String part = index.holder(parts, target.section(), target.name()).orElseThrow(() -> missing(target));
        SyntaxNode object = find(parts, part, target).orElseThrow().value();
        String json = ConfigText.json(
                isEndpoint(call) ? existing(call, new Endpoints(object, call.segment("endpoint")).get()) : object);
        String shown = shown(call, part, json);
        return ConfigResource.revalidated(
                        call,
                        ChangeOptions.entityTag(json),
                        () -> ConfigFormat.negotiate(call.request(), ConfigFormat.JSON) == ConfigFormat.JSON
                                ? AdminResponses.text(200, AdminResponses.JSON, shown)
                                : AdminResponses.text(
                                        200, AdminResponses.YAML, ConfigText.yaml(shown, ConfigText.Secrets.SHOWN)))
                .addHeader(AdminResponses.header("Weir-Part", part));
    }

    private Optional<PartText.Item> find(Parts parts, String part, Target target) {
        return index.of(parts, part).find(target.section(), target.name());
    }

    private AdminException missing(Target target) {
        Parts parts = config.live().configuration().parts();
        Stream<String> known = parts.texts().keySet().stream()
                .flatMap(part -> index.of(parts, part).items(target.section()).stream())
                .map(PartText.Item::name);
        return AdminException.notFound(
                "name",
                "There is no \"" + target.name() + "\" in " + target.section()
                        + AdminException.suggestion(target.name(), known),
                "a name of GET /v1/config/" + target.section());
    }

    private SyntaxNode existing(AdminRequest call, Optional<SyntaxNode> value) {
        return value.orElseThrow(() -> isEndpoint(call)
                ? AdminException.notFound(
                        "endpoint",
                        "The upstream has no such endpoint.",
                        "an address as it is written in the configuration")
                : missing(target(call)));
    }

    /** Reads a mapping in JSON or YAML. */
    static SyntaxNode body(AdminRequest call, ActorSystem<?> system, long maxBytes, Executor blocking) {
        ConfigFormat form = ConfigFormat.ofRequest(call.request());
        String text = TextBody.read(call.request(), system, maxBytes);
        SyntaxNode value = runOn(
                blocking, () -> form == ConfigFormat.JSON ? SyntaxNodes.fromJson(text) : SyntaxNodes.fromYaml(text));
        if (!(value instanceof SyntaxNode.Mapping)) {
            throw AdminException.badRequest("body", "The body is not an object.", "a JSON object or a YAML mapping");
        }
        return value;
    }

    private ChangeOptions options(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm", "part");
        section(call);
        ConfigProblems.requireLive(config);
        return ChangeOptions.of(call);
    }

    private HttpResponse put(AdminRequest call) {
        ChangeOptions options = options(call);
        AtomicBoolean created = new AtomicBoolean();
        SyntaxNode body = body(call, system, MAX_BYTES, blocking);
        HttpResponse response = submit(call, options, old -> {
            created.set(old.isEmpty());
            return Optional.of(named(call, body));
        });
        return created.get() ? response.withStatus(201) : response;
    }

    private HttpResponse patch(AdminRequest call) {
        ChangeOptions options = options(call);
        SyntaxNode body = body(call, system, MAX_BYTES, blocking);
        return submit(call, options, old -> Optional.of(named(call, SyntaxNodes.merge(existing(call, old), body))));
    }

    private HttpResponse delete(AdminRequest call) {
        return submit(call, options(call), old -> {
            existing(call, old);
            return Optional.empty();
        });
    }

    /** Puts the name or address of the path first. */
    private static SyntaxNode named(AdminRequest call, SyntaxNode body) {
        String field = isEndpoint(call) ? "address" : "name";
        String name = call.segment(isEndpoint(call) ? "endpoint" : "name");
        Map<String, SyntaxNode> fields = new LinkedHashMap<>(Map.of(field, SyntaxNodes.string(name)));
        fields.putAll(SyntaxNodes.fields(body));
        SyntaxNode value = SyntaxNodes.mapping(fields);
        String written = SyntaxNodes.text(SyntaxNodes.field(value, field));
        if (!(isEndpoint(call) ? written.equalsIgnoreCase(name) : written.equals(name))) {
            throw AdminException.badRequest(
                    field, "The " + field + " differs from the one in the path.", "\"" + name + "\", or no " + field);
        }
        return value;
    }

    private HttpResponse submit(AdminRequest call, ChangeOptions options, Update update) {
        Target target = target(call);
        Update checked = old -> {
            options.checkPreconditions(old.map(ConfigText::json).orElse(""));
            return update.apply(old);
        };
        Update ofObject = isEndpoint(call)
                ? upstream ->
                        Optional.of(new Endpoints(upstream.orElseThrow(() -> missing(target)), call.segment("endpoint"))
                                .with(checked))
                : checked;
        return changes.submit(
                call, new ConfigChange(options, Optional.of(target), parts -> edit(call, parts, target, ofObject)));
    }

    private Parts edit(AdminRequest call, Parts parts, Target target, Update update) {
        Optional<String> named = PartAccess.named(call);
        String part = index.holder(parts, target.section(), target.name())
                .or(() -> named)
                .orElse(Parts.MAIN);
        PartAccess.require(call.caller(), part);
        if (!named.orElse(part).equals(part)) {
            throw AdminException.of(
                    409,
                    "in-another-part",
                    "The object is in another part",
                    "\"" + target.name() + "\" is in the part " + part + ". Nothing was changed.");
        }
        Optional<PartText.Item> old = find(parts, part, target);
        Optional<SyntaxNode> value = update.apply(old.map(PartText.Item::value));
        Parts next = parts.with(part, index.edit(parts, part, target, value));
        // An object that the pending change has not touched keeps its new value through a rollback.
        boolean unrelated = parts.fallback().containsKey(part)
                && find(parts.rolledBack(), part, target).equals(old);
        if (!unrelated) {
            ConfigChanges.requireSettled(call, parts, part);
        }
        return unrelated ? next.withFallback(part, index.edit(parts.rolledBack(), part, target, value)) : next;
    }

    /** One endpoint of an upstream, always as a mapping. In the text it may be just its address. */
    private record Endpoints(SyntaxNode upstream, String address) {
        private List<SyntaxNode> all() {
            return SyntaxNodes.items(SyntaxNodes.field(upstream, "endpoints"));
        }

        private static SyntaxNode asMapping(SyntaxNode item) {
            return item instanceof SyntaxNode.Scalar ? SyntaxNodes.mapping(Map.of("address", item)) : item;
        }

        private Optional<SyntaxNode> written() {
            return all().stream()
                    .filter(item -> SyntaxNodes.text(SyntaxNodes.field(asMapping(item), "address"))
                            .equalsIgnoreCase(address))
                    .findFirst();
        }

        Optional<SyntaxNode> get() {
            return written().map(Endpoints::asMapping);
        }

        SyntaxNode with(Update update) {
            List<SyntaxNode> items = new ArrayList<>(all());
            int at = written().map(items::indexOf).orElse(items.size());
            boolean wasMapping = at < items.size() && items.remove(at) instanceof SyntaxNode.Mapping;
            update.apply(get())
                    .ifPresent(value -> items.add(
                            at,
                            wasMapping || SyntaxNodes.fields(value).size() > 1
                                    ? value
                                    : SyntaxNodes.field(value, "address")));
            return SyntaxNodes.merge(upstream, SyntaxNodes.mapping(Map.of("endpoints", SyntaxNodes.list(items))));
        }
    }
}
