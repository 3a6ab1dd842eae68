package io.weir.config.adapt;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.Rounds;
import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Clients of an adaptation write and change a resource, a backend keeps it in a form of its own. After each success the backend
 * has what the client's resource is in that form, by a model that knows nothing of rules. A seed that fails is in the message.
 */
final class RandomChangesTest {
    private static final int ROUNDS = Rounds.of(1_500);
    private static final int CHANGES = 6;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /**
     * @param names members of the client's form that the rules speak of; without them they are the same in both
     * @param model puts what the first has, in the client's form, into the second
     */
    private record Feature(String rules, List<String> names, BiConsumer<ObjectNode, ObjectNode> model) {}

    private static final List<Feature> FEATURES = List.of(
            new Feature(
                    "{ rename: { from: /a, to: /A } }", List.of("a"), (own, other) -> put(other, "A", own.get("a"))),
            new Feature("{ move: { from: /b, to: /x/B } }", List.of("b"), (own, other) -> {
                put(other, "x", NODES.objectNode());
                put((ObjectNode) other.get("x"), "B", own.get("b"));
            }),
            new Feature("{ move: { from: /y/c, to: /C } }", List.of("y"), (own, other) -> {
                JsonNode rest = own.path("y").deepCopy();
                put(other, "C", rest.get("c"));
                put(other, "y", rest instanceof ObjectNode object ? object.without("c") : own.get("y"));
            }),
            new Feature("{ move: { from: /p, to: /p/amount } }", List.of("p"), (own, other) -> {
                put(other, "p", NODES.objectNode());
                put((ObjectNode) other.get("p"), "amount", own.get("p"));
            }),
            new Feature(
                    "{ map: { at: /s, values: { open: OPEN, done: CLOSED } } }",
                    List.of("s"),
                    (own, other) -> put(other, "s", mapped(own.get("s"), Map.of("open", "OPEN", "done", "CLOSED")))),
            new Feature("{ convert: { at: /i, to: text } }", List.of("i"), (own, other) -> {
                if (own.hasNonNull("i")) {
                    other.put("i", own.get("i").asString());
                }
            }),
            new Feature(
                    "{ compute: { at: /n, value: \"{/f} {/l}\" } }, { drop: [/f, /l] }",
                    List.of("f", "l"),
                    (own, other) -> {
                        if (own.hasNonNull("f") || own.hasNonNull("l")) {
                            other.put(
                                    "n",
                                    own.path("f").asString("?") + " "
                                            + own.path("l").asString("?"));
                        }
                    }),
            new Feature("{ copy: { from: /k, to: \"/m/*/k\" } }, { drop: /k }", List.of("k", "m"), (own, other) -> {
                JsonNode items = own.path("m").deepCopy();
                items.forEach(item -> put((ObjectNode) item, "k", own.get("k")));
                put(other, "m", items.isArray() ? items : null);
                if (own.hasNonNull("k") && items.isEmpty()) {
                    other.put("k", "has no place");
                }
            }),
            new Feature(
                    "{ default: { at: /h, value: web } }", List.of("h"), (own, other) -> put(other, "h", own.get("h"))),
            new Feature("{ set: { at: /v, value: 1 } }", List.of(), (_, other) -> other.put("v", 1)));

    private static @Nullable JsonNode mapped(@Nullable JsonNode value, Map<String, String> table) {
        String text = value == null ? null : table.get(value.asString());
        return text == null ? value : StringNode.valueOf(text);
    }

    private static void put(ObjectNode object, String name, @Nullable JsonNode value) {
        if (value != null) {
            object.set(name, value);
        }
    }

    @Test
    void aSuccessIsWhatTheClientWrote() {
        int successes = 0;
        int refusals = 0;
        for (int seed = 0; seed < ROUNDS; seed++) {
            Random random = new Random(seed);
            List<Feature> features = new ArrayList<>(FEATURES);
            Collections.shuffle(features, random);
            int count = 1 + random.nextInt(FEATURES.size());
            List<Feature> adapted = features.subList(0, count);
            List<Feature> same = features.subList(count, features.size());
            String rules =
                    String.join(", ", adapted.stream().map(Feature::rules).toList());
            AdaptationChain chain = AdaptationChain.of(List.of(RulesTest.adaptation("[ " + rules + " ]", "[]")));
            ObjectNode own = null;
            JsonNode stored = null;
            for (int i = 0; i < CHANGES; i++) {
                String method = own == null ? "POST" : random.nextInt(4) == 0 ? "PUT" : "PATCH";
                boolean partial = method.equals("PATCH");
                ObjectNode body = body(random, partial ? 4 : 2);
                AdaptedMessage message =
                        AdaptedMessage.request(VersionOperation.of(method, ""), "", _ -> null, body.deepCopy(), true);
                try {
                    chain.request(message);
                } catch (AdaptationException _) {
                    refusals++;
                    continue;
                }
                successes++;
                stored = partial ? merged(stored, message.body()) : message.body();
                own = partial ? (ObjectNode) merged(own, body) : body;
                if (!partial && !own.has("h") && rules.contains("default")) {
                    own.put("h", "web");
                }
                ObjectNode expected = NODES.objectNode();
                for (Feature feature : adapted) {
                    feature.model.accept(own, expected);
                }
                for (Feature feature : same) {
                    for (String name : feature.names) {
                        put(expected, name, own.get(name));
                    }
                }
                assertThat(bare(stored))
                        .as("seed %s: %s %s by %s", seed, method, body, rules)
                        .isEqualTo(bare(expected));
            }
        }
        assertThat(successes).isGreaterThan(2 * ROUNDS);
        assertThat(refusals).isGreaterThan(ROUNDS / 4);
    }

    /** Each member is there one time in {@code rarity}. */
    private static ObjectNode body(Random random, int rarity) {
        ObjectNode body = NODES.objectNode();
        Map<String, Supplier<JsonNode>> members = Map.of(
                "a", () -> any(random),
                "b", () -> any(random),
                "y", () -> random.nextInt(3) == 0 ? any(random) : some(NODES.objectNode(), random, "c", "d"),
                "p", () -> any(random),
                "s", () -> text(random, "open", "done", "lost"),
                "i", () -> random.nextInt(5) == 0 ? any(random) : NODES.numberNode(random.nextInt(100)),
                "f", () -> text(random, "Eva", "Ada"),
                "l", () -> text(random, "Moe", "Poe"),
                "m", () -> items(random),
                "h", () -> text(random, "app", "partner"));
        new TreeMap<>(members).forEach((name, member) -> {
            if (random.nextInt(rarity) == 0) {
                body.set(name, random.nextInt(6) == 0 ? NODES.nullNode() : member.get());
            }
        });
        if (random.nextInt(rarity) == 0 || body.has("m") && random.nextBoolean()) {
            body.set("k", text(random, "EUR", "CHF"));
        }
        return body;
    }

    private static JsonNode text(Random random, String... texts) {
        return StringNode.valueOf(texts[random.nextInt(texts.length)]);
    }

    private static JsonNode any(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> NODES.numberNode(random.nextInt(9));
            case 1 -> some(NODES.objectNode(), random, "c", "amount");
            case 2 -> NODES.arrayNode().add(random.nextInt(9));
            default -> text(random, "x", "y");
        };
    }

    private static ObjectNode some(ObjectNode object, Random random, String... names) {
        for (String name : names) {
            if (random.nextBoolean()) {
                object.set(name, random.nextInt(4) == 0 ? NODES.nullNode() : NODES.numberNode(random.nextInt(9)));
            }
        }
        return object;
    }

    private static ArrayNode items(Random random) {
        ArrayNode items = NODES.arrayNode();
        for (int i = random.nextInt(3); i > 0; i--) {
            items.addObject().put("q", random.nextInt(9));
        }
        return items;
    }

    /** RFC 7396 §2. */
    private static JsonNode merged(@Nullable JsonNode target, @Nullable JsonNode patch) {
        if (!(patch instanceof ObjectNode changes)) {
            return patch == null ? NODES.nullNode() : patch;
        }
        ObjectNode merged = target instanceof ObjectNode object ? object.deepCopy() : NODES.objectNode();
        changes.properties().forEach(change -> {
            if (change.getValue().isNull()) {
                merged.remove(change.getKey());
            } else {
                merged.set(change.getKey(), merged(merged.get(change.getKey()), change.getValue()));
            }
        });
        return merged;
    }

    /** Without what is there to say that nothing is. */
    private static @Nullable JsonNode bare(@Nullable JsonNode node) {
        if (node instanceof ObjectNode object) {
            ObjectNode bare = NODES.objectNode();
            object.properties().forEach(member -> put(bare, member.getKey(), bare(member.getValue())));
            return bare.isEmpty() ? null : bare;
        }
        if (node instanceof ArrayNode array) {
            ArrayNode bare = NODES.arrayNode();
            array.forEach(item -> bare.add(bare(item) == null ? NODES.nullNode() : bare(item)));
            return bare;
        }
        return node == null || node.isNull() ? null : node;
    }
}
