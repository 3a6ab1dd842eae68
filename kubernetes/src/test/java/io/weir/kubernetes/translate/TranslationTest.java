package io.weir.kubernetes.translate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Runs the tables in {@code resources/kubernetes/translation}. Their lines, which continue on indented ones:
 *
 * <pre>
 * == TITLE                             starts with {@link #BASE}; "(shared)" in the title: without an address pool;
 *                                      "(options)": with {@link Cluster#OPTIONS}
 * KIND [NAMESPACE/]NAME: YAML          see {@link Cluster#put}
 * delete KIND NAME
 * reject SECTION NAME                  as a node does
 * status KIND NAME[#ENTRY] => FACTS    the entry is a listener's name, or the index of a parent or ancestor
 * events KIND NAME => FACTS
 * part => FACTS                        pieces of its text, without quotes
 * [N times] METHOD URL … => FACTS      see {@link Traffic#send}; the facts of all responses together
 * requests SERVICE => MIN MAX
 * </pre>
 *
 * A fact with a leading {@code !} must be the start of none.
 */
@Tag("wire")
final class TranslationTest {
    private static final String BASE = """
            Gateway gw: {gatewayClassName: weir, listeners: [{name: http, port: 80, protocol: HTTP}]}
            Namespace app: {labels: {team: app}}
            Namespace other: {labels: {team: other}}
            """;

    private static final long SEED = Seeds.ofCommit();
    private static final Pattern ITEM = Pattern.compile("\n\\{\"name\":\"([^\"]+)");
    private static final int ROUNDS = Scale.of(5, 600);
    private static final List<String> ODD_VALUES = List.of(
            "",
            "0",
            "-1",
            "999999999",
            "99999999999999999999",
            "*",
            "*.",
            "a..b",
            "/",
            "//",
            "/../x",
            "/%zz",
            "/{x}/**",
            "/(",
            "/a b/",
            "/ä\0",
            "$1$",
            "a\r\nb",
            "file:x",
            "https://",
            "/" + "[a".repeat(2000),
            "a".repeat(5000));

    /** Abbreviations, by regex. */
    private static final Map<String, String> MACROS = Map.of(
            "\\bON\\b", "parentRefs: [{name: gw}]",
            "\\bTO\\((\\w+)\\)", "backendRefs: [{name: $1, port: 80}]",
            "\\bAT\\(([^)]*)\\)", "matches: [{path: {value: '$1'}}]",
            "\\bAPI\\b", "group: gateway.networking.k8s.io",
            "\\bPOLICY\\((\\w+)\\)", "{type: ExtensionRef, extensionRef: {group: weir.io, kind: WeirPolicy, name: $1}}",
            "\\bHTTPS\\((\\w+)\\)", "protocol: HTTPS, tls: {certificateRefs: [{name: $1}]}",
            "\\b(Prefix|Exact|ImplementationSpecific)\\((\\S+) (\\w+)\\)",
                    "{pathType: $1, path: '$2', backend: {service: {name: $3, port: {number: 80}}}}",
            "\\bHOST\\(([^)]*)\\)=(\\[.*?])(?=[,}] |}$)",
                    "ingressClassName: weir, rules: [{host: '$1', http: {paths: $2}}]");

    static Stream<Arguments> tables() throws IOException {
        List<Arguments> tables = new ArrayList<>();
        for (String file : List.of(
                "gateways", "http-routes", "tls", "other-routes", "policies", "services", "api-keys", "ingresses")) {
            try (InputStream in = Objects.requireNonNull(
                    TranslationTest.class.getResourceAsStream("/kubernetes/translation/" + file + ".txt"))) {
                Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("(?m)^== "))
                        .skip(1)
                        .map(table -> table.split("\n", 2))
                        .forEach(table -> tables.add(Arguments.of(table[0], table[1])));
            }
        }
        return tables.stream();
    }

    static Stream<Arguments> tablesWithoutEngine() throws IOException {
        return tables().filter(table -> !needsEngine(table));
    }

    static Stream<Arguments> tablesWithEngine() throws IOException {
        return tables().filter(TranslationTest::needsEngine);
    }

    /** A request starts the gateway, and with it the processes of the firewall. */
    private static boolean needsEngine(Arguments table) {
        return table.get()[1].toString().matches("(?s).*(modsecurity|owasp).*\\n[A-Z]+ http.*");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("tablesWithEngine")
    @Tag("process")
    void holdsWithTheFirewall(String title, String lines) {
        holds(title, lines);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("tablesWithoutEngine")
    void holds(String title, String lines) {
        SoftAssertions softly = new SoftAssertions();
        try (Run run = new Run(cluster(title), softly)) {
            steps(lines).forEach(run::step);
        }
        softly.assertAll();
    }

    /** Names and protocols stay, as the API server validates them. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("tables")
    void aDamagedObjectLeavesThePartValid(String title, String lines) {
        Cluster cluster = cluster(title);
        try (Run run = new Run(cluster, new SoftAssertions())) {
            steps(lines).filter(line -> !line.contains("=>")).forEach(run::step);
        }
        List<ObjectKey> keys = cluster.objects.keySet().stream()
                .filter(key -> !key.kind().group().isEmpty())
                .sorted()
                .toList();
        Random random = new Random(title.hashCode());
        for (int round = 0; round < ROUNDS; round++) {
            ObjectKey key = keys.get(random.nextInt(keys.size()));
            JsonNode intact = Objects.requireNonNull(cluster.objects.get(key));
            JsonNode damaged = intact.deepCopy();
            List<Map.Entry<String, JsonNode>> values = new ArrayList<>();
            collectValues(damaged.path("spec"), values);
            collectValues(damaged.at("/metadata/annotations"), values);
            if (!values.isEmpty()) {
                values.get(random.nextInt(values.size()))
                        .setValue(StringNode.valueOf(ODD_VALUES.get(random.nextInt(ODD_VALUES.size()))));
                cluster.objects.put(key, damaged);
                assertThat(ConfigReader.read(cluster.translate().part(), "part.json")
                                .mistakes())
                        .as("%s", damaged)
                        .isEmpty();
                cluster.objects.put(key, intact);
            }
        }
    }

    /** The changes of three tables in a random order, so that objects come, change and go beside those that they meet. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("tables")
    void eachTranslationEqualsOneWithoutAMemo(String title, String lines) throws IOException {
        Random random = new Random(SEED ^ title.hashCode());
        List<String> tables = tables().map(table -> table.get()[1].toString()).toList();
        List<String> changes = Stream.of(
                        lines, tables.get(random.nextInt(tables.size())), tables.get(random.nextInt(tables.size())))
                .flatMap(TranslationTest::steps)
                .filter(line -> !line.contains("=>"))
                .toList();
        Cluster cluster = cluster(title);
        try (Run run = new Run(cluster, new SoftAssertions())) {
            steps(lines).filter(line -> !line.contains("=>")).forEach(run::step);
            for (int round = 0; round < 2 * ROUNDS; round++) {
                Translation full = cluster.translateAnew(Cluster.UNLIMITED);
                Translation incremental = cluster.translate();
                assertThat(incremental)
                        .as("round %d with -Dweir.seed=%d", round, SEED)
                        .usingRecursiveComparison()
                        .ignoringFields("origins")
                        .isEqualTo(full);
                List<ObjectKey> keys =
                        cluster.objects.keySet().stream().sorted().toList();
                switch (random.nextInt(6)) {
                    case 0 -> cluster.objects.remove(keys.get(random.nextInt(keys.size())));
                    case 1 -> cluster.rejected.clear();
                    case 2 -> {
                        Matcher item = ITEM.matcher(full.part());
                        if (item.find(random.nextInt(full.part().length()))) {
                            List.of(Item.LISTENERS, Item.CERTIFICATES, Item.UPSTREAMS, Item.POLICIES, Item.ROUTES)
                                    .forEach(section ->
                                            cluster.rejected.put(new Item(section, item.group(1)), "by-the-node"));
                        }
                    }
                    default -> run.step(changes.get(random.nextInt(changes.size())));
                }
            }
        }
    }

    private static void collectValues(JsonNode node, List<Map.Entry<String, JsonNode>> values) {
        node.propertyStream()
                .filter(field ->
                        field.getValue().isValueNode() && !field.getKey().equals("name"))
                .forEach(values::add);
        node.forEach(child -> collectValues(child, values));
    }

    private static Cluster cluster(String title) {
        Cluster cluster = new Cluster(
                title.contains("(shared)")
                        ? Cluster.SHARED
                        : title.contains("(options)") ? Cluster.OPTIONS : Cluster.POOL);
        for (String service : List.of("a", "b", "c", "tls", "mtls", "other/d", "other/e")) {
            cluster.put("Service " + service, "{ports: [{name: web, port: 80}]}");
        }
        return cluster;
    }

    private static Stream<String> steps(String lines) {
        return (BASE + lines).replaceAll("\n +", " ").lines().filter(line -> !line.isBlank());
    }

    private static final class Run implements AutoCloseable {
        private final Cluster cluster;
        private final SoftAssertions softly;
        private @Nullable Translation translation;
        private @Nullable Traffic traffic;

        Run(Cluster cluster, SoftAssertions softly) {
            this.cluster = cluster;
            this.softly = softly;
        }

        void step(String line) {
            String[] sides = line.split(" +=> +", 2);
            List<String> words = List.of(sides[0].split(" +"));
            if (sides.length == 1) {
                close();
                change(words, line);
            } else if (words.get(0).equals("requests")) {
                int[] range = Stream.of(sides[1].split(" "))
                        .mapToInt(Integer::parseInt)
                        .toArray();
                Await.until(() -> line, () -> traffic().requestsAt(words.get(1)) >= range[0]);
                softly.assertThat(traffic().requestsAt(words.get(1))).as(line).isLessThanOrEqualTo(range[1]);
            } else {
                List<String> facts = facts(words);
                boolean pieces = words.get(0).matches("part|events");
                for (String fact : sides[1].split(" +")) {
                    boolean absent = fact.startsWith("!");
                    String text = absent ? fact.substring(1) : fact;
                    softly.assertThat(facts.stream()
                                    .anyMatch(one -> pieces
                                            ? one.contains(text)
                                            : absent ? one.startsWith(text) : one.equals(text)))
                            .withFailMessage("%s: not %s in %s", sides[0], fact, facts)
                            .isEqualTo(!absent);
                }
            }
        }

        private void change(List<String> words, String line) {
            switch (words.get(0)) {
                case "delete" -> cluster.objects.remove(Cluster.key(words.get(1) + " " + words.get(2)));
                case "reject" -> cluster.rejected.put(new Item(words.get(1), words.get(2)), "by-the-node");
                default -> {
                    String yaml = line.substring(line.indexOf(':') + 1).strip();
                    for (Map.Entry<String, String> macro : new TreeMap<>(MACROS).entrySet()) {
                        yaml = yaml.replaceAll(macro.getKey(), macro.getValue());
                    }
                    cluster.put(line.substring(0, line.indexOf(':')), yaml);
                }
            }
        }

        private List<String> facts(List<String> words) {
            Translation current = translation();
            if (words.get(0).equals("part")) {
                return List.of(current.part().replace("\"", ""));
            } else if (words.get(0).equals("events")) {
                ObjectKey key = Cluster.key(words.get(1) + " " + words.get(2));
                return current.events().stream()
                        .filter(event -> event.object().equals(key))
                        .map(event -> event.reason() + ":" + event.message())
                        .toList();
            } else if (words.get(0).equals("status")) {
                String[] name = (words.get(1) + " " + words.get(2) + "#").split("#", -1);
                return status(cluster.get(name[0]), name[1]);
            }
            int times = words.get(1).equals("times") ? Integer.parseInt(words.get(0)) : 1;
            return IntStream.range(0, times)
                    .boxed()
                    .flatMap(_ -> traffic().send(words.subList(times == 1 ? 0 : 2, words.size())).stream())
                    .distinct()
                    .toList();
        }

        /** {@code TYPE=STATUS}, {@code TYPE=STATUS/REASON}, the words of messages, and {@code FIELD=VALUE}. */
        private List<String> status(JsonNode object, String entry) {
            JsonNode status = object.path("status");
            JsonNode entries = status.has("parents") ? status.get("parents") : status.path("ancestors");
            JsonNode holder = entries.isArray()
                    ? entries.path(entry.isEmpty() ? 0 : Integer.parseInt(entry))
                    : status.path("listeners")
                            .valueStream()
                            .filter(one -> one.path("name").asString().equals(entry))
                            .findFirst()
                            .orElse(entry.isEmpty() ? status : status.path("none"));
            List<String> facts = new ArrayList<>();
            holder.forEachEntry((field, value) ->
                    facts.add(field + "=" + value.toString().replaceAll("\"(group\":\"[^\"]*\",)?", "")));
            holder.path("supportedFeatures")
                    .forEach(feature -> facts.add(feature.path("name").asString()));
            for (JsonNode condition : holder.path("conditions")) {
                String fact = condition.path("type").asString() + "="
                        + condition.path("status").asString();
                facts.addAll(List.of(
                        fact,
                        fact + "/" + condition.path("reason").asString(),
                        fact + "@" + condition.path("lastTransitionTime").asString()));
                facts.addAll(List.of(condition.path("message").asString().split("[ :;]+")));
                if (!condition.path("reason").asString().equals("Foreign")) {
                    softly.assertThat(condition.path("observedGeneration").asInt())
                            .as(fact)
                            .isEqualTo(object.at("/metadata/generation").asInt());
                }
            }
            return facts.isEmpty() ? List.of("none") : facts;
        }

        private Translation translation() {
            if (translation == null) {
                translation = cluster.settle();
            }
            return translation;
        }

        private Traffic traffic() {
            if (traffic == null) {
                traffic = new Traffic(cluster, translation());
            }
            return traffic;
        }

        @Override
        public void close() {
            if (traffic != null) {
                traffic.close();
            }
            traffic = null;
            translation = null;
        }
    }
}
