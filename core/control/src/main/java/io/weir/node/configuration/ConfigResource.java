package io.weir.node.configuration;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ConfigurationSchema;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.BundleService;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.TextBody;
import io.weir.node.cluster.NodeScope;
import io.weir.node.consumers.ConsumerStore;
import io.weir.protocol.admin.PartsReport;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/config} and its parts. */
public final class ConfigResource implements AdminExtension {
    private static final int MAX_SOURCE_LENGTH = 100;
    private static final String PART = "/v1/config/parts/{name}";

    private final ActorSystem<?> system;
    private final ConfigService config;
    private final Executor blocking;
    private final PartIndex index = new PartIndex();
    private final ConfigChanges changes;
    private final ConsumerStore consumers;
    private final StartFiles startFiles;

    /** @param blocking parses and renders configurations, which is slow for large ones */
    public ConfigResource(
            ActorSystem<?> system, ConfigService config, ConfigChanges.Services services, Executor blocking) {
        this.system = system;
        this.config = config;
        this.blocking = blocking;
        consumers = services.consumers();
        startFiles = services.startFiles();
        changes = new ConfigChanges(config, services, index, blocking, NodeScope.clock(system));
    }

    /** Adds everything below {@code /v1/config}. */
    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> unused) {
        routes.add("GET", "/v1/config", AdminRole.VIEWER, "the live configuration", this::get)
                .addWithBody(
                        "PUT",
                        "/v1/config",
                        AdminRole.ADMIN,
                        "replaces the configuration on all nodes or on none",
                        this::put)
                .alsoForParts()
                .alsoForDryRuns()
                .add("GET", "/v1/config/schema", AdminRole.VIEWER, "the JSON Schema of configurations", this::schema)
                .add("GET", "/v1/config/parts", AdminRole.VIEWER, "lists the parts", this::list)
                .addWithBody(
                        "PATCH",
                        "/v1/config/parts",
                        AdminRole.ADMIN,
                        "changes several parts in one revision",
                        this::patch)
                .alsoForParts()
                .alsoForDryRuns()
                .add("GET", PART, AdminRole.VIEWER, "the text of a part", this::get)
                .addWithBody("PUT", PART, AdminRole.ADMIN, "creates or replaces a part", this::put)
                .alsoForParts()
                .alsoForDryRuns()
                .addWithBody(
                        "PUT",
                        "/v1/config/sources/{name}",
                        AdminRole.ADMIN,
                        "makes the parts of a source those of a folder",
                        this::mirror)
                .alsoForParts()
                .alsoForDryRuns()
                .add("DELETE", PART, AdminRole.ADMIN, "deletes a part", this::delete)
                .alsoForParts();
        new BundleResource(system, config, blocking).register(routes);
        new ConsumerMove(config, changes, consumers, index, blocking).register(routes);
        new ReloadResource(config, changes, startFiles, blocking).register(routes);
        new HistoryResource(config, changes, blocking).register(routes);
        new ObjectResource(system, config, changes, index, blocking).register(routes);
    }

    /** The configuration schema of this node's release. */
    private HttpResponse schema(AdminRequest call) {
        call.allowQuery();
        return runOn(blocking, () -> AdminResponses.text(200, AdminResponses.JSON, ConfigurationSchema.text()));
    }

    private static String part(AdminRequest call) {
        return PartAccess.name(call.path().getOrDefault("name", Parts.MAIN));
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery();
        Live live = ConfigProblems.requireLive(config);
        String part = part(call);
        return runOn(blocking, () -> {
            String text = existing(live.configuration().parts(), part);
            String tag =
                    call.path().isEmpty() ? ChangeOptions.entityTag(live.revision()) : ChangeOptions.entityTag(text);
            return revalidated(call, tag, () -> shown(call, part, text));
        });
    }

    /** Clients may cache the response but must revalidate it. */
    static HttpResponse revalidated(AdminRequest call, String tag, Supplier<HttpResponse> response) {
        boolean known = call.header("If-None-Match").orElse("").contains(tag);
        return (known ? HttpResponse.create().withStatus(304) : response.get().removeHeader("Cache-Control"))
                .addHeader(AdminResponses.header("ETag", tag))
                .addHeader(AdminResponses.header("Cache-Control", "no-cache"))
                .addHeader(AdminResponses.header("Vary", "Accept, Authorization"));
    }

    static String existing(Parts parts, String part) {
        if (!parts.texts().containsKey(part)) {
            throw ConfigProblems.noSuchPart(part, parts.texts().keySet().stream());
        }
        return parts.text(part);
    }

    static HttpResponse shown(AdminRequest call, String part, String text) {
        ConfigFormat form = ConfigFormat.negotiate(call.request(), text);
        return AdminResponses.text(
                200,
                form == ConfigFormat.JSON ? AdminResponses.JSON : AdminResponses.YAML,
                PartAccess.shown(call.caller(), part, text, form));
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        return runOn(blocking, () -> {
            Live live = ConfigProblems.requireBase(config);
            Parts parts = live.configuration().parts();
            return AdminResponses.json(
                    200,
                    new PartsReport(
                            live.revision(),
                            parts.texts().keySet().stream()
                                    .map(name -> report(name, index.of(parts, name), parts))
                                    .toList()));
        });
    }

    private static PartsReport.Part report(String name, PartText part, Parts parts) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        PartText.SECTIONS.forEach(
                section -> counts.put(section, part.items(section).size()));
        counts.values().removeIf(count -> count == 0);
        String text = part.text();
        return new PartsReport.Part(
                name,
                EnumNames.of(ConfigFormat.of(text)),
                text.getBytes(StandardCharsets.UTF_8).length,
                ChangeOptions.entityTag(text),
                counts,
                parts.sources().getOrDefault(name, ""));
    }

    private HttpResponse put(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm");
        ChangeOptions options = ChangeOptions.of(call);
        String part = part(call);
        String text = body(call, part);
        return changes.submit(call, new ConfigChange(options, Optional.empty(), parts -> {
            options.checkPreconditions(parts.text(part));
            ConfigChanges.requireSettled(call, parts, part);
            return parts.with(part, text);
        }));
    }

    private String body(AdminRequest call, String part) {
        PartAccess.require(call.caller(), part);
        ConfigFormat form = ConfigFormat.ofRequest(call.request());
        String text = TextBody.read(call.request(), system);
        if (form == ConfigFormat.JSON && !ConfigText.isJson(text)) {
            runOn(
                    blocking,
                    () -> SyntaxNodes.fromJson(text)); // reports the error; from here on, the format is detected
        }
        return text;
    }

    /** Makes a revision for another resource. The edit may throw {@link AdminException}, and runs again if another node is first. */
    public HttpResponse submit(AdminRequest call, ChangeOptions options, UnaryOperator<Parts> edit) {
        return changes.submit(call, new ConfigChange(options, Optional.empty(), edit));
    }

    /** The configuration that a PUT of this request would result in, with its bundled files on this node. */
    public GatewayConfig candidate(AdminRequest call) {
        Optional<String> source = call.query("source");
        call.allowQuery("part", "source", "take-over");
        if (call.query(source.isPresent() ? "part" : "take-over").isPresent()) {
            throw AdminException.badRequest(
                    "query", "The parameters do not go together.", "part, or source with an optional take-over");
        }
        Live live = ConfigProblems.requireLive(config);
        String part = PartAccess.named(call).orElse(Parts.MAIN);
        UnaryOperator<Parts> change =
                source.isPresent() ? mirrored(call, source.get()) : replacing(part, body(call, part));
        return runOn(blocking, () -> {
            Configuration next = changes.validate(
                    call.caller(), live, change.apply(live.configuration().parts()));
            if (call.caller().role() == AdminRole.PREVIEW) {
                PartAccess.newResource(live.configuration(), next, index).ifPresent(resource -> {
                    throw AdminException.of(
                            403,
                            "role-needed",
                            "Access denied",
                            "The change begins to use " + resource
                                    + ", which a preview cannot read. Only an admin can replay requests with it.");
                });
            }
            config.bundles().prepare(next.text());
            return next.document();
        });
    }

    private static UnaryOperator<Parts> replacing(String part, String text) {
        return parts -> parts.with(part, text);
    }

    private HttpResponse mirror(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm", "take-over");
        ChangeOptions options = ChangeOptions.of(call).ofRevision();
        UnaryOperator<Parts> edit = mirrored(call, call.segment("name"));
        return changes.submit(call, ConfigChange.mirroring(options, parts -> {
            Parts next = edit.apply(parts);
            // Also a text that is live already must not be acknowledged while a rollback may take it away.
            parts.fallback().keySet().stream()
                    .filter(part -> call.segment("name").equals(next.sources().get(part)))
                    .forEach(part -> ConfigChanges.requireSettled(call, parts, part));
            return next;
        }));
    }

    /** The contents may have been uploaded through another node. */
    private UnaryOperator<Parts> mirrored(AdminRequest call, String source) {
        if (source.length() > MAX_SOURCE_LENGTH || ValueParsers.name(source).isEmpty()) {
            throw AdminException.badRequest(
                    "source",
                    "The name of the source is invalid.",
                    "up to " + MAX_SOURCE_LENGTH + " letters, digits, '.', '_' or '-'");
        }
        boolean takesOver = call.flag("take-over");
        if (call.caller().isLimited()
                && (takesOver || !source.equals(call.caller().part()))) {
            throw PartAccess.denied(
                    call.caller(),
                    "take parts over, or use another source than "
                            + call.caller().part());
        }
        BundleService.Uploader uploader = BundleService.Uploader.of(call.caller());
        Mirror mirror = Mirror.of(ObjectResource.body(call, system, TextBody.MAX_BYTES, blocking), call.caller());
        await(config.bundles().catchUp());
        return parts -> mirror.applyTo(
                parts, source, takesOver, sha256 -> config.bundles().size(sha256, uploader));
    }

    private HttpResponse delete(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm");
        ChangeOptions options = ChangeOptions.of(call);
        String part = part(call);
        PartAccess.require(call.caller(), part);
        ConfigProblems.requireLive(config);
        return changes.submit(call, new ConfigChange(options, Optional.empty(), parts -> {
            options.checkPreconditions(existing(parts, part));
            return without(parts, part);
        }));
    }

    private static Parts without(Parts parts, String part) {
        if (part.equals(Parts.MAIN)) {
            throw AdminException.badRequest(
                    "part", "The part main cannot be deleted.", "another part, or \"weir: 1\" as the text of main");
        }
        return parts.without(part);
    }

    private HttpResponse patch(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm");
        ChangeOptions options = ChangeOptions.of(call).ofRevision();
        SyntaxNode body = ObjectResource.body(call, system, TextBody.MAX_BYTES, blocking);
        return changes.submit(
                call,
                new ConfigChange(options, Optional.empty(), parts -> patched(call, parts, SyntaxNodes.fields(body))));
    }

    private static Parts patched(AdminRequest call, Parts parts, Map<String, SyntaxNode> texts) {
        if (texts.size() > ConfigChanges.MAX_PARTS) {
            throw AdminException.badRequest("body", "There are too many parts.", "at most " + ConfigChanges.MAX_PARTS);
        }
        Parts next = parts;
        for (Map.Entry<String, SyntaxNode> entry : texts.entrySet()) {
            String part = PartAccess.name(entry.getKey());
            PartAccess.require(call.caller(), part);
            ConfigChanges.requireSettled(call, parts, part);
            String text = partText(part, entry.getValue());
            next = SyntaxNodes.isNull(entry.getValue()) ? without(next, part) : next.with(part, text);
        }
        return next;
    }

    static String partText(String part, SyntaxNode value) {
        String text = ConfigText.stripBom(SyntaxNodes.text(value));
        if (!(value instanceof SyntaxNode.Scalar)
                || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw AdminException.badRequest(
                    part, "The value is not a text.", "the text of the part as a string, or null");
        }
        return text;
    }
}
