package io.weir.node.consumers;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.ConsumerJson;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.config.parse.UnknownNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.TextBody;
import io.weir.node.consumers.ConsumerStore.Changed;
import io.weir.node.consumers.ConsumerStore.Valid;
import io.weir.node.log.RowNames;
import io.weir.protocol.admin.ConsumerReports;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.Unicode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/consumers}: stored consumers and their keys. */
public final class ConsumerResource implements AdminExtension {
    private static final String ALL = "/v1/consumers";
    private static final String ONE = ALL + "/{name}";
    private static final String LINES = "application/x-ndjson";
    private static final String JSON = "application/json";
    private static final int MAX_LISTED = 1_000;

    private final ActorSystem<?> system;
    private final ConsumerStore store;
    private final StoredConsumers consumers;
    private final ConfigService config;
    private final Executor blocking;

    public ConsumerResource(ActorSystem<?> system, ConsumerStore store, ConfigService config, Executor blocking) {
        this.system = system;
        this.store = store;
        this.consumers = store.consumers();
        this.config = config;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> unused) {
        AdminRole role = AdminRole.CONSUMERS;
        routes.add("GET", ALL, AdminRole.VIEWER, "a page of the stored consumers", this::list)
                .alsoForConsumerRole()
                .addWithBody("POST", ALL, role, "imports consumers, one on each line", this::importAll)
                .add("GET", ONE, AdminRole.VIEWER, "a stored consumer", this::get)
                .alsoForConsumerRole()
                .addWithBody("PUT", ONE, role, "creates or replaces a stored consumer", this::put)
                .addWithBody("PATCH", ONE, role, "changes fields of a stored consumer", this::patch)
                .add("DELETE", ONE, role, "deletes a stored consumer", this::delete)
                .addWithBody("POST", ONE + "/keys", role, "adds an API key to a stored consumer", this::addKey)
                .add("DELETE", ONE + "/keys/{key}", role, "deletes an API key of a stored consumer", this::deleteKey);
    }

    private static String name(AdminRequest call) {
        call.allowQuery();
        return Unicode.normalize(call.segment("name"));
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("search", "prefix", "plan", "group", "external-id", "after", "limit");
        call.rejectRepeatedQuery();
        int limit = call.number("limit", 1, MAX_LISTED, 100);
        return runOn(blocking, () -> {
            List<byte[]> found = select(call, limit + 1);
            String next = found.size() > limit
                    ? ConsumerJson.read(found.get(limit - 1)).name()
                    : "";
            String items = found.stream()
                    .limit(limit)
                    .map(row -> shown(call, ConsumerJson.withoutId(row)))
                    .collect(Collectors.joining(","));
            String cursor = ConfigText.json(SyntaxNodes.string(next));
            return AdminResponses.text(
                    200, AdminResponses.JSON, "{\"consumers\":[" + items + "],\"next\":" + cursor + "}");
        });
    }

    private List<byte[]> select(AdminRequest call, int limit) {
        String prefix = Unicode.normalize(call.query("prefix").orElse(""));
        String after = Unicode.normalize(call.query("after").orElse(""));
        Optional<String> plan = call.query("plan");
        Optional<String> group = call.query("group");
        ConsumerSearch search = new ConsumerSearch(call.query("search").orElse(""));
        Set<String> byMember = search.isEmpty() ? Set.of() : consumers.withTeam(search::matchesAMember);
        Predicate<Consumer> wanted = consumer -> (byMember.contains(consumer.name()) || search.matches(consumer))
                && consumer.name().startsWith(prefix)
                && plan.map(consumer.plan().orElse("")::equals).orElse(true)
                && group.map(consumer.groups()::contains).orElse(true);
        Optional<String> id = call.query("external-id").map(Unicode::normalize);
        if (id.isPresent()) {
            return consumers.find(new UniqueValue(UniqueValue.Kind.EXTERNAL_ID, id.get())).stream()
                    .filter(wanted.and(consumer -> RowNames.ORDER.compare(consumer.name(), after) > 0))
                    .map(ConsumerJson::write)
                    .toList();
        }
        // Plans and groups are ASCII, so most consumers need not be parsed.
        String word = plan.or(() -> group).orElse("");
        boolean all = search.isEmpty() && plan.isEmpty() && group.isEmpty() && prefix.equals(RowNames.start(prefix));
        Predicate<String> likely = json -> json.contains(word) && search.mayMatch(json);
        Set<ByteBuffer> keys = byMember.stream()
                .map(name -> ByteBuffer.wrap(StoredConsumers.key(name)))
                .collect(Collectors.toSet());
        return consumers.page(
                prefix,
                after,
                limit,
                row -> all
                        || (keys.contains(ByteBuffer.wrap(row.key()))
                                        || likely.test(new String(row.value(), StandardCharsets.UTF_8)))
                                && wanted.test(ConsumerJson.read(row.value())));
    }

    /** The hash of a password allows offline guessing. */
    private static String shown(AdminRequest call, byte[] json) {
        String text = new String(json, StandardCharsets.UTF_8);
        return call.caller().role().includes(AdminRole.CONSUMERS) || !text.contains("\"basic\"")
                ? text
                : ConfigText.json(ConfigText.withoutSecrets("consumers", SyntaxNodes.fromJson(text)));
    }

    private HttpResponse get(AdminRequest call) {
        String name = name(call);
        byte[] json = consumers.json(name);
        if (json.length == 0) {
            throw unknown(
                    name,
                    config.live().document().consumers().stream()
                            .anyMatch(one -> one.name().equals(name)));
        }
        return response(call, 200, json, List.of());
    }

    private static AdminException unknown(String name, boolean configured) {
        return configured
                ? AdminException.notFound(
                        "name",
                        "\"" + name + "\" is a consumer of the configuration.",
                        "a stored consumer; the others are at GET /v1/config/consumers")
                : AdminException.notFound(
                        "name", "There is no stored consumer \"" + name + "\".", "a name of GET " + ALL);
    }

    private static HttpResponse response(AdminRequest call, int status, byte[] json, List<String> missing) {
        HttpResponse response = AdminResponses.text(status, AdminResponses.JSON, shown(call, json))
                .addHeader(AdminResponses.header("ETag", tag(json)));
        return missing.isEmpty()
                ? response
                : response.addHeader(AdminResponses.header("Weir-Missing", String.join(", ", missing)));
    }

    private static String tag(byte[] json) {
        return '"' + Sha256.hex(json).substring(0, 32) + '"';
    }

    /** RFC 9110 §13.1. Returns the consumer as it is. */
    private static byte[] current(AdminRequest call, ConsumerEdits edits, String name, boolean required) {
        byte[] json = edits.json(name);
        if (required && json.length == 0) {
            throw unknown(name, edits.isConfigured(name));
        }
        Predicate<String> matches = tags -> json.length > 0 && (tags.strip().equals("*") || tags.contains(tag(json)));
        if (!call.header("If-Match").map(matches::test).orElse(true)
                || call.header("If-None-Match").filter(matches).isPresent()) {
            throw AdminException.of(
                    412,
                    "precondition-failed",
                    "The consumer has changed",
                    json.length == 0
                            ? "There is no such consumer."
                            : "Its ETag is " + tag(json) + ". Nothing was changed.");
        }
        return json;
    }

    private SyntaxNode body(AdminRequest call, String... types) {
        requireType(call, types);
        String text = TextBody.read(call.request(), system, 2L * ConsumerEdits.MAX_BYTES);
        SyntaxNode tree = checked(() -> ConsumerJson.syntax(text.isBlank() ? "{}" : text));
        if (!(tree instanceof SyntaxNode.Mapping)) {
            throw AdminException.badRequest("body", "The body is not a JSON object.", "one JSON object");
        }
        return tree;
    }

    private static void requireType(AdminRequest call, String... types) {
        String type =
                call.request().entity().getContentType().mediaType().toString().split(";", 2)[0];
        if (!List.of(types).contains(type) && !call.request().entity().isKnownEmpty()) {
            throw new AdminException(AdminException.of(
                            415,
                            "unsupported-media-type",
                            "Unsupported media type",
                            "The media type \"" + type + "\" is not supported.")
                    .report()
                    .at("Content-Type", String.join(" or ", types)));
        }
    }

    private static <T> T checked(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (InvalidTextException invalid) {
            String path = invalid.mistakes().getFirst().path();
            throw AdminException.badRequest(
                    path.isEmpty() ? "body" : path,
                    ConsumerImport.describe(invalid) + ".",
                    invalid.mistakes().getFirst().expected());
        }
    }

    private Valid valid(String name, SyntaxNode tree) {
        Map<String, SyntaxNode> fields = new LinkedHashMap<>(SyntaxNodes.fields(tree));
        fields.putIfAbsent("name", SyntaxNodes.string(name));
        Consumer consumer = checked(() -> ConsumerJson.check(SyntaxNodes.mapping(fields)));
        if (!consumer.name().equals(name)) {
            throw AdminException.badRequest(
                    "name", "The name differs from that in the path.", "\"" + name + "\", or no name");
        }
        return store.validate(consumer);
    }

    /** @param before empty if it is new */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Saved(byte[] before, Valid after) {}

    /** @param next gets the JSON that the consumer has */
    private Changed<Saved> save(AdminRequest call, String name, boolean required, Function<byte[], Valid> next) {
        Changed<Saved> changed = await(store.change(1, edits -> {
            byte[] before = current(call, edits, name, required);
            Valid after = next.apply(before);
            edits.put(after.consumer(), after.json(), false);
            return new Saved(before, after);
        }));
        call.attempt().changed(describe(changed.result()));
        return changed;
    }

    /** For the audit log. */
    private static List<String> describe(Saved saved) {
        Consumer after = saved.after.consumer();
        List<Consumer.ApiKey> before =
                StoredConsumers.read(saved.before).map(Consumer::apiKeys).orElse(List.of());
        List<String> lines = new ArrayList<>();
        if (!Arrays.equals(saved.before, saved.after.json())) {
            lines.add(
                    "consumer " + after.name() + (saved.before.length == 0 ? ": added" : ": changed " + fields(saved)));
        }
        lacking(after.apiKeys(), before).forEach(key -> lines.add("API key " + key.label() + ": added"));
        lacking(before, after.apiKeys()).forEach(key -> lines.add("API key " + key.label() + ": deleted"));
        return lines;
    }

    private static Stream<Consumer.ApiKey> lacking(List<Consumer.ApiKey> keys, List<Consumer.ApiKey> others) {
        return keys.stream()
                .filter(key -> others.stream().noneMatch(other -> other.sha256().equals(key.sha256())));
    }

    private static String fields(Saved saved) {
        SyntaxNode before = tree(saved.before);
        SyntaxNode after = tree(saved.after.json());
        return Stream.of(before, after)
                .flatMap(tree -> SyntaxNodes.fields(tree).keySet().stream())
                .distinct()
                .filter(field -> !ConfigText.json(SyntaxNodes.field(before, field))
                        .equals(ConfigText.json(SyntaxNodes.field(after, field))))
                .collect(Collectors.joining(", "));
    }

    private static SyntaxNode tree(byte[] json) {
        return ConsumerJson.syntax(new String(json, StandardCharsets.UTF_8));
    }

    private HttpResponse saved(AdminRequest call, Changed<Saved> changed) {
        Saved saved = changed.result();
        HttpResponse response =
                response(call, saved.before.length == 0 ? 201 : 200, saved.after.json(), changed.missing());
        return saved.after.consumer().plan().stream()
                .flatMap(plan -> UnknownNames.ofPlans(config.live().document(), Set.of(plan)).stream())
                .map(warning -> response.addHeader(AdminResponses.header("Weir-Warning", warning)))
                .findFirst()
                .orElse(response);
    }

    private HttpResponse put(AdminRequest call) {
        String name = name(call);
        SyntaxNode tree = body(call, JSON);
        Valid valid = valid(name, tree);
        Changed<Saved> changed = save(call, name, false, _ -> valid);
        return saved(call, changed);
    }

    /** RFC 7396. */
    private HttpResponse patch(AdminRequest call) {
        String name = name(call);
        SyntaxNode patch = body(call, "application/merge-patch+json", JSON);
        Changed<Saved> changed = save(call, name, true, before -> valid(name, SyntaxNodes.merge(tree(before), patch)));
        return saved(call, changed);
    }

    private HttpResponse delete(AdminRequest call) {
        String name = name(call);
        Changed<String> changed = await(store.change(1, edits -> {
            current(call, edits, name, true);
            if (edits.isConfigured(name)) {
                throw AdminException.of(
                        409,
                        "consumer-conflict",
                        "The consumer conflicts with another",
                        "The configuration has a consumer \"" + name
                                + "\" too, whose keys would become valid. Delete that one first.");
            }
            edits.delete(name);
            return name;
        }));
        call.attempt().changed(List.of("consumer " + name + ": deleted"));
        return AdminResponses.json(200, new ConsumerReports.Deleted(name, changed.missing()));
    }

    private HttpResponse addKey(AdminRequest call) {
        String name = name(call);
        SyntaxNode tree = body(call, JSON);
        Map<String, SyntaxNode> fields = new LinkedHashMap<>(SyntaxNodes.fields(tree));
        String secret = fields.containsKey("sha256") ? "" : ApiKeys.next();
        fields.putIfAbsent("sha256", SyntaxNodes.string(Sha256.hex(secret)));
        SyntaxNode alone =
                SyntaxNodes.mapping(Map.of("api-keys", SyntaxNodes.list(List.of(SyntaxNodes.mapping(fields)))));
        Consumer.ApiKey key = valid(name, alone).consumer().apiKeys().getFirst();
        Changed<Saved> changed = save(
                call,
                name,
                true,
                before -> withKeys(
                        before,
                        keys -> Stream.concat(
                                keys.filter(other -> !other.sha256().equals(key.sha256())), Stream.of(key))));
        return AdminResponses.json(
                201, new ConsumerReports.NewKey(name, key.id(), secret, key.sha256(), changed.missing()));
    }

    private Valid withKeys(byte[] json, UnaryOperator<Stream<Consumer.ApiKey>> edit) {
        Consumer before = ConsumerJson.read(json);
        return store.validate(
                before.withApiKeys(edit.apply(before.apiKeys().stream()).toList()));
    }

    private HttpResponse deleteKey(AdminRequest call) {
        String name = name(call);
        String id = call.segment("key");
        Predicate<Consumer.ApiKey> named =
                key -> key.id().equals(id) || key.sha256().equalsIgnoreCase(id);
        Changed<Saved> changed = save(call, name, true, before -> {
            long count =
                    ConsumerJson.read(before).apiKeys().stream().filter(named).count();
            if (count != 1) {
                throw AdminException.notFound(
                        "key",
                        count == 0 ? "The consumer has no such key." : "The consumer has several keys of that name.",
                        "a name or a SHA-256 of GET " + ALL + "/NAME/keys");
            }
            return withKeys(before, keys -> keys.filter(named.negate()));
        });
        return AdminResponses.json(200, new ConsumerReports.Deleted(name, changed.missing()));
    }

    private HttpResponse importAll(AdminRequest call) {
        call.allowQuery("merge");
        // Generated clients encode a body as JSON once more if its type has "json" in it.
        requireType(call, LINES, "application/octet-stream");
        List<String> options = List.of(call.header("Weir-Import").orElse("").split("\\s*,\\s*", -1));
        ImportLine.Mode merge = options.contains("text") ? ImportLine.Mode.MERGE_TEXT : ImportLine.Mode.MERGE;
        ConsumerImport.Scope scope = options.contains("more")
                ? ConsumerImport.Scope.MORE
                : options.contains("last") ? ConsumerImport.Scope.LAST : ConsumerImport.Scope.WHOLE;
        ConsumerReports.Imported report = new ConsumerImport(
                        store, call.flag("merge") ? merge : ImportLine.Mode.REPLACE, scope, blocking)
                .run(
                        call.request().entity().withoutSizeLimit().getDataBytes(),
                        config.live().document(),
                        system);
        call.attempt()
                .changed(List.of("consumers: " + report.created() + " added, " + report.updated() + " changed, "
                        + report.rejected() + " rejected"));
        return AdminResponses.json(200, report);
    }
}
