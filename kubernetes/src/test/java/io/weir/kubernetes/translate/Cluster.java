package io.weir.kubernetes.translate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestLeaf;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Kubernetes objects in memory, which get the status that their translation asks for. */
final class Cluster {
    static final TestCa CA = TestCa.root("kubernetes");
    static final Settings POOL = new Settings(
            Optional.of("127.0.10.0/24"),
            Optional.empty(),
            "0.0.0.0",
            "weir",
            List.of(),
            false,
            Optional.empty(),
            false);
    static final Settings SHARED = new Settings(
            Optional.empty(),
            Optional.of(key("Service weir/weir")),
            "0.0.0.0",
            "weir",
            List.of(),
            false,
            Optional.empty(),
            false);

    static final Settings OPTIONS = new Settings(
            POOL.addressPool(),
            Optional.empty(),
            "0.0.0.0",
            "weir",
            List.of(),
            false,
            Optional.of(key("Secret weir/default")),
            true);

    static final Capacity UNLIMITED = new Capacity(Long.MAX_VALUE);

    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    final Map<ObjectKey, JsonNode> objects = new HashMap<>();
    final Map<Item, String> rejected = new HashMap<>();
    final Set<ObjectKey> unwritten = new HashSet<>();
    final TestCertificates certificates = new TestCertificates();

    private final Settings settings;
    private final Translator translator;
    private Map<ObjectKey, JsonNode> translated = Map.of();
    private int clock;

    Cluster(Settings settings) {
        this.settings = settings;
        translator = new Translator(settings, UNLIMITED, () -> new LiveRoutes(""));
        put("GatewayClass weir", "{controllerName: weir.io/gateway-controller}");
    }

    /** From {@code KIND NAME} or {@code KIND NAMESPACE/NAME}. The default namespace is {@code app}. */
    static ObjectKey key(String text) {
        String[] words = text.split("[ /]", -1);
        Kind kind = Stream.of(Kind.values())
                .filter(one -> one.kind().equals(words[0]))
                .findFirst()
                .orElseThrow();
        boolean global = kind == Kind.GATEWAY_CLASS || kind == Kind.INGRESS_CLASS || kind == Kind.NAMESPACE;
        return new ObjectKey(kind, words.length == 3 ? words[1] : global ? "" : "app", words[words.length - 1]);
    }

    /**
     * Creates or replaces an object.
     *
     * @param yaml its {@code spec}, beside these: {@code labels}, {@code annotations}, {@code status}; {@code nginx}
     *     for annotations of ingress-nginx; {@code data} as plain text, where {@code CA} is the authority; and
     *     {@code hosts} for a Secret with a new certificate
     */
    void put(String name, String yaml) {
        ObjectKey key = key(name);
        ObjectNode spec = JSON.valueToTree(new Yaml().load(yaml));
        JsonNode old = objects.getOrDefault(key, JSON.createObjectNode());
        ObjectNode object = JSON.createObjectNode();
        ObjectNode metadata = object.putObject("metadata")
                .put("namespace", key.namespace())
                .put("name", key.name())
                .put("generation", old.at("/metadata/generation").asInt() + 1)
                .put("resourceVersion", String.valueOf(++clock))
                .put(
                        "creationTimestamp",
                        old.at("/metadata/creationTimestamp")
                                .asString(START.plusSeconds(clock).toString()));
        metadata.set("labels", spec.get("labels"));
        ObjectNode annotations = metadata.putObject("annotations");
        spec.path("annotations").forEachEntry(annotations::set);
        spec.path("nginx")
                .forEachEntry(
                        (field, value) -> annotations.put("nginx.ingress.kubernetes.io/" + field, value.asString()));
        Map<String, String> data = new HashMap<>();
        spec.path("data")
                .forEachEntry(
                        (field, value) -> data.put(field, value.asString().equals("CA") ? CA.pem() : value.asString()));
        if (key.kind() == Kind.SECRET && spec.has("hosts")) {
            String hosts = spec.get("hosts").asString();
            TestLeaf leaf = CA.leaf(key.name()).hosts(hosts.split(" "));
            TestCertificate certificate = (hosts.startsWith("client.") ? leaf.client() : leaf).issue();
            data.putAll(Map.of("tls.crt", certificate.chainPem(), "tls.key", certificate.keyPem()));
            certificates.put("secret_" + key.namespace() + "_" + key.name(), certificate);
        }
        data.forEach((field, value) -> object.withObjectProperty("data")
                .put(
                        field,
                        key.kind() == Kind.SECRET
                                ? Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))
                                : value));
        object.set("status", spec.has("status") ? spec.get("status") : old.get("status"));
        object.set("spec", spec.without(List.of("labels", "annotations", "nginx", "data", "status")));
        objects.put(key, object);
    }

    JsonNode get(String name) {
        return Objects.requireNonNull(objects.get(key(name)), name);
    }

    /** One run, whose statuses are written. */
    Translation translate() {
        Translation translation =
                translator.translate(changesSince(translated), rejected, Set.of(), true, START.plusSeconds(++clock));
        translated = Map.copyOf(objects);
        translation
                .statuses()
                .forEach((key, status) -> objects.computeIfPresent(
                        key,
                        (_, object) -> unwritten.contains(key)
                                ? object
                                : object.deepCopy()
                                        .asObject()
                                        .set("status", Json.parse(status.getBytes(StandardCharsets.UTF_8)))));
        return translation;
    }

    /** By a translator without a memo, at the time of the next run. */
    Translation translateAnew(Capacity capacity) {
        return translateAnew(capacity, "");
    }

    /** As a controller that starts while that part is live. */
    Translation translateAnew(Capacity capacity, String livePart) {
        Translator fresh = new Translator(settings, capacity, () -> new LiveRoutes(livePart));
        fresh.keepNames(livePart);
        return fresh.translate(changesSince(Map.of()), rejected, Set.of(), true, START.plusSeconds(clock + 1L));
    }

    @SuppressWarnings("ReferenceEquality") // A changed object is a new instance.
    private Map<ObjectKey, Optional<Resource>> changesSince(Map<ObjectKey, JsonNode> before) {
        Map<ObjectKey, Optional<Resource>> changes = new HashMap<>();
        before.keySet().stream()
                .filter(key -> !objects.containsKey(key))
                .forEach(key -> changes.put(key, Optional.empty()));
        objects.forEach((key, object) -> {
            if (object != before.get(key)) {
                changes.put(key, Optional.of(Resource.of(key.kind(), object)));
            }
        });
        return changes;
    }

    /** Translates, and checks what holds for all input. */
    Translation settle() {
        Translation first = translate();
        assertThat(ConfigReader.read(first.part(), "part.json").mistakes())
                .as(first.part())
                .isEmpty();
        assertThat(first.part()).doesNotContain("PRIVATE KEY");
        for (Translation again : List.of(translate(), translateAnew(UNLIMITED))) {
            assertThat(again.statuses()).as("statuses that are written again").isEmpty();
            assertThat(again.part()).isEqualTo(first.part());
            assertThat(again.needed()).isEqualTo(first.needed());
            assertThat(again.events()).isEqualTo(first.events());
        }
        return first;
    }
}
