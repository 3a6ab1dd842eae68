package io.weir.node.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.PolicyKind;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Puts every pair of examples, and random triples, on routes of a real node. Each combination is rejected with a reason, or keeps the
 * properties of {@link Trial}.
 */
@Tag("cluster")
@Tag("slow")
class CombinationsEndToEndTest {
    /** Each call of {@code explain} and {@code access} looks at all routes, so larger revisions make the test slower. */
    private static final int PER_REVISION = 60;

    private static final int THREADS = 6;
    private static final List<String> HELD = List.of("app", "keyed", "failing", "spare");

    private final Map<String, String> rejected = new TreeMap<>();
    private final List<Trial> trials = new ArrayList<>();

    @Test
    void everyKindDeclaresWhatItUsesAndHasAnExample() {
        assertThat(PolicyKind.all()).allSatisfy(kind -> {
            assertThat(kind.uses())
                    .as("%s: PolicyKind.uses or usesNothing", kind.word())
                    .isPresent();
            Example.read(kind.word(), kind);
        });
    }

    @Test
    void eachCombinationIsRejectedOrKeepsAllProperties(@TempDir Path folder) throws Exception {
        tryAll(folder, false);
    }

    /** Its engine is a process, and needs libmodsecurity. */
    @Test
    @Tag("process")
    void soDoesEachWithTheFirewall(@TempDir Path folder) throws Exception {
        tryAll(folder, true);
    }

    private void tryAll(Path folder, boolean withFirewall) throws Exception {
        List<Combination> all = combinations(Example.all(), withFirewall);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (Gateway gateway = new Gateway(folder)) {
            Map<String, Object> staff = Map.of("groups", List.of("staff"), "plan", "gold");
            gateway.store("ann", "ann", staff);
            gateway.store(Gateway.CUSTOMER, "customer", staff);
            for (int from = 0; from < all.size(); from += PER_REVISION) {
                List<Trial> some =
                        configure(gateway, all.subList(from, Math.min(all.size(), from + PER_REVISION))).stream()
                                .map(combination -> new Trial(gateway, combination))
                                .toList();
                gateway.store("bob", "bob", staff);
                gateway.store("cy", "cy", staff);
                each(threads, some, Trial::run);
                gateway.delete("/v1/consumers/bob");
                gateway.store("bob", "ben", staff);
                each(threads, some, Trial::visitAsSuccessor);
                revokeWhileHeld(gateway, some, from / PER_REVISION % 2 == 0);
                gateway.delete("/v1/consumers/bob");
                trials.addAll(some);
            }
            trials.forEach(Trial::checkBackends);
        } finally {
            threads.shutdownNow();
        }
        report(withFirewall);
    }

    /** Each example alone, each pair, and triples. */
    private static List<Combination> combinations(List<Example> examples, boolean withFirewall) {
        List<List<Example>> all = new ArrayList<>();
        examples.forEach(example -> all.add(List.of(example)));
        for (int i = 0; i < examples.size(); i++) {
            for (int j = i + 1; j < examples.size(); j++) {
                all.add(List.of(examples.get(i), examples.get(j)));
            }
        }
        Random random = new Random(Seeds.ofCommit());
        for (int i = Scale.of(150, 5_000); i > 0; i--) {
            all.add(random.ints(0, examples.size())
                    .distinct()
                    .limit(3)
                    .mapToObj(examples::get)
                    .toList());
        }
        all.removeIf(some -> some.stream().anyMatch(Example::isFirewall) != withFirewall);
        return IntStream.range(0, all.size())
                .mapToObj(number -> new Combination(number, all.get(number)))
                .toList();
    }

    /** Returns those that the node accepts. */
    private List<Combination> configure(Gateway gateway, List<Combination> wanted) {
        List<Combination> left = new ArrayList<>(wanted);
        while (true) {
            Map<String, Combination> byLine = new HashMap<>();
            String rest = text(left, byLine);
            HttpResponse<String> response = gateway.tryConfigure(rest);
            if (response.statusCode() == 200) {
                return left;
            }
            JsonNode mistakes = Gateway.json(response.body()).path("errors");
            assertThat(mistakes).as(response.body()).isNotEmpty();
            List<String> lines = gateway.document(rest).lines().toList();
            for (JsonNode mistake : mistakes) {
                String line = lines.get(mistake.path("line").asInt() - 1);
                Combination at = byLine.get(line.substring(0, line.indexOf(',') + 1));
                assertThat(at).as("the combination of %s in %s", mistake, line).isNotNull();
                assertThat(mistake.path("expected").asString())
                        .as("%s: %s", at, mistake)
                        .isNotEmpty();
                rejected.put(String.valueOf(at), mistake.path("message").asString());
                left.remove(at);
            }
        }
    }

    /** One object on each line. {@code byLine} gets the start of each, up to its name. */
    private static String text(List<Combination> combinations, Map<String, Combination> byLine) {
        Map<String, StringBuilder> sections = new TreeMap<>();
        sections.put("routes", new StringBuilder("""
                  - { name: relay, match: { listeners: [relay], path: /** }, priority: 1, to: app }
                  - { name: of-plan, match: { path: /of-plan }, policies: [keys], to: app }
                """));
        sections.put(
                "policies",
                new StringBuilder("  - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }\n"));
        for (Combination combination : combinations) {
            for (String copy : List.of(Combination.HONEST, Combination.FORGED)) {
                BiConsumer<String, JsonNode> add = (section, object) -> {
                    String line = "  - " + object.toString().replace("HOST", combination.host(copy));
                    byLine.put(line.substring(0, line.indexOf(',') + 1), combination);
                    sections.computeIfAbsent(section, _ -> new StringBuilder())
                            .append(line)
                            .append('\n');
                };
                Combination.Objects objects = combination.objects(copy);
                objects.policies().forEach(policy -> add.accept("policies", policy));
                add.accept(objects.isApi() ? "apis" : "routes", objects.route());
            }
        }
        String ofPlan = combinations.stream()
                .filter(combination -> combination.any("plan") && combination.canHavePlan())
                .flatMap(combination ->
                        Stream.of(Combination.HONEST, Combination.FORGED).map(combination::name))
                .map(name -> ", " + name)
                .collect(Collectors.joining("", "[of-plan", "]"));
        return sections.entrySet().stream()
                        .map(section -> section.getKey() + ":\n" + section.getValue())
                        .collect(Collectors.joining())
                + "plans: [{ name: gold, routes: " + ofPlan + " }]\n";
    }

    private static void each(ExecutorService threads, List<Trial> all, Consumer<Trial> step) throws Exception {
        for (Future<?> done : all.stream()
                .map(trial -> threads.submit(() -> step.accept(trial)))
                .toList()) {
            done.get();
        }
    }

    /** One request for each route waits in a hold, or has its response, when its consumer is revoked or deleted. */
    private static void revokeWhileHeld(Gateway gateway, List<Trial> all, boolean revokes) throws IOException {
        HELD.forEach(upstream -> gateway.admin("POST", "/v1/upstreams/" + upstream + "/hold?for=10m", Map.of()));
        List<WireClient> clients = all.stream().map(_ -> gateway.client()).toList();
        try {
            List<Gateway.Sent> sent = IntStream.range(0, all.size())
                    .mapToObj(i -> gateway.send(clients.get(i), all.get(i).post(Combination.FORGED, "cy", 7)))
                    .toList();
            Await.until(
                    () -> "all requests held or answered",
                    () -> clients.stream()
                                            .filter(CombinationsEndToEndTest::isAnswered)
                                            .count()
                                    + gateway.held()
                            >= all.size());
            String revocation = revokes
                    ? gateway.admin("POST", "/v1/revocations", Map.of("kind", "consumer", "value", "cy"))
                            .path("id")
                            .asString()
                    : "";
            if (!revokes) {
                gateway.delete("/v1/consumers/cy");
            }
            HELD.forEach(upstream -> gateway.admin("POST", "/v1/upstreams/" + upstream + "/release", Map.of()));
            clients.forEach(WireClient::answer);
            IntStream.range(0, all.size()).forEach(i -> all.get(i).checkRevoked(sent.get(i)));
            if (revokes) {
                gateway.delete("/v1/revocations/" + revocation);
            }
        } finally {
            clients.forEach(WireClient::close);
        }
    }

    private static boolean isAnswered(WireClient client) {
        try {
            return client.socket().getInputStream().available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void report(boolean withFirewall) throws IOException {
        List<String> faults = trials.stream()
                .flatMap(trial -> trial.faults.stream().map(fault -> trial.combination + ": " + fault))
                .toList();
        long forwarded = trials.stream().filter(Trial::hasForwarded).count();
        List<String> lines = new ArrayList<>(
                List.of("%d accepted, of which %d forwarded requests; %d rejected; %d faults; triples of -Dweir.seed=%d"
                        .formatted(trials.size(), forwarded, rejected.size(), faults.size(), Seeds.ofCommit())));
        lines.addAll(faults);
        rejected.forEach((combination, reason) -> lines.add("rejected " + combination + ": " + reason));
        Path file = Files.createDirectories(Path.of("target"))
                .resolve(withFirewall ? "combinations-waf.txt" : "combinations.txt");
        Files.write(file, lines);

        assertThat(faults).as("%s; see node/%s", lines.getFirst(), file).isEmpty();
        // Otherwise a mistake in an example would make all its combinations pass.
        assertThat(trials.stream().filter(trial -> trial.combination.examples().size() == 1))
                .as("examples that work alone")
                .filteredOn(trial -> trial.hasForwarded()
                        == trial.combination.examples().getFirst().forwards())
                .extracting(trial -> trial.combination.toString())
                .containsExactlyElementsOf(Example.all().stream()
                        .filter(example -> example.isFirewall() == withFirewall)
                        .map(Example::name)
                        .toList());
        assertThat(forwarded).as(lines.getFirst()).isGreaterThan((trials.size() + rejected.size()) / 2);
    }
}
