package io.weir.node.routing.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.routing.decide.SpellingWorld.Habit;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Routing;
import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.testkit.Scale;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestParser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** However a path is spelled and whatever the backend makes of it: who gets a resource is in the groups of its rule. */
@Tag("wire")
final class PathSpellingsRandomTest {
    private static final long SEED = Long.getLong("weir.seed", 1);
    private static final int ROUNDS = Scale.of(200, 10_000);

    private final SnapshotCompiler compiler =
            new SnapshotCompiler(FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE));

    @Test
    void noSpellingLeadsPastAStricterRule() {
        int stricter = 0;
        int asWritten = 0;
        for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
            Random random = new Random(seed);
            SpellingWorld world = new SpellingWorld(random);
            Set<Habit> backend = world.backend();
            boolean declared = random.nextBoolean();
            String document = world.document("127.0.0.1:1", declared ? backend : null);
            Routing routing = compiler.compile(
                            1, "", ConfigReader.read(document, "test.yaml").orThrow())
                    .routing();
            for (int i = 0; i < 200; i++) {
                ParsedRequest head = parsed(world.path());
                RoutePlan plan = head == null ? null : routing.match(head, new RouteMatch());
                if (head == null || plan == null || !plan.name().startsWith("r")) {
                    stricter++;
                    continue;
                }
                asWritten++;
                String path = head.text(head.pathStart(), head.pathEnd());
                assertThat(world.groups(Integer.parseInt(plan.name().substring(1))))
                        .as(
                                "seed %s: route %s for %s, at a backend that %s, with %s",
                                seed, plan.name(), path, backend, world)
                        .containsAll(world.required(path, backend));
            }
        }
        assertThat(asWritten).as("not all is refused").isGreaterThan(stricter / 2);
    }

    /** In its normal form; null when it is refused whatever the routes are. */
    private static @Nullable ParsedRequest parsed(String path) {
        ParsedRequest head = new ParsedRequest(1024);
        boolean good = new RequestParser(head)
                .parseWhole(("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
        return good ? head : null;
    }

    @ParameterizedTest
    @EnumSource
    void norDoesItOverTheWire(AnyWire wire) {
        List<String> served = new CopyOnWriteArrayList<>();
        try (TestBackend backend = TestBackend.answering(request -> {
                    served.add(request.target());
                    return TestBackend.ok("");
                });
                TestGateway gateway =
                        TestGateway.start(new SpellingWorld(new Random(0)).document("127.0.0.1:1", null))) {
            for (long seed = SEED; seed < SEED + 12; seed++) {
                Random random = new Random(seed);
                SpellingWorld world = new SpellingWorld(random);
                gateway.change(world.document(backend.address(), null));
                for (int i = 0; i < 40; i++) {
                    int consumer = random.nextInt(1 << SpellingWorld.GROUPS.size());
                    String path = world.path();
                    served.clear();
                    wire.ask(gateway, Message.of("GET " + path, "", "X-Api-Key", "k" + consumer));
                    for (String target : served) {
                        Set<Habit> habits = world.backend();
                        assertThat(SpellingWorld.groupsOf(consumer))
                                .as(
                                        "seed %s: %s, served as %s to k%s by one that %s, with %s",
                                        seed, path, target, consumer, habits, world)
                                .containsAll(world.required(target, habits));
                    }
                }
            }
        }
    }
}
