package io.weir.node.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.RevisionReader;
import io.weir.config.parse.StoredMistakes;
import io.weir.config.parse.Warnings;
import io.weir.node.state.Compilation;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Snapshot;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A change costs what it changes. */
class ChangeCostTest {
    private static final String EXPENSIVE = """
            weir: 1
            upstreams: [{ name: u, endpoints: ["127.0.0.1:1"], protocol: h2 }]
            policies:
              - { name: contract, validate: { openapi: "file:%s" } }
              - { name: rule, authorize: { cel: "request.method == 'GET'" } }
              - { name: queries, graphql: { persisted: { queries: { shop: "query Shop { shop }" } } } }
              - { name: edit, transform: { response: { body: [{ project: "{ 'id': orderId }" }] } } }
              - { name: calls, transcode: { descriptors: "file:../features/grpc/src/test/resources/grpc/library.pb", services: [weir.test.Library] } }
            apis:
              - name: api
                path: /api
                versions:
                  - { name: v1, adapt: { from: v2, request: [{ rename: { from: /a, to: /b } }] } }
                  - { name: v2, to: u }
            routes:
              - { name: a, match: { path: /a }, policies: [contract, rule], to: u }
              - { name: b, match: { path: /b }, policies: [queries], to: u }
              - { name: c, match: { path: /c }, policies: [edit], to: u }
              - { name: d, match: { path: /d }, policies: [calls], to: u }
            """;
    private static final String CONTRACT = "{ \"openapi\": \"3.0.3\", \"paths\": { \"/a\": { \"get\": {} } } }";
    private static final String ROUTE = "  - { name: %s, match: { path: /%<s/** }, policies: [key, limit], to: u%d }\n";

    private final CompiledCache cache = new CompiledCache(new TestClock());
    private final SnapshotCompiler compiler = newCompiler();

    @TempDir
    private Path folder;

    @Test
    void onlyWhatHasChangedIsCompiled() throws IOException {
        Path file = Files.writeString(folder.resolve("api.json"), CONTRACT);
        String text = EXPENSIVE.formatted(file);
        compile(compiler, text);
        assertThat(cache.compilations()).isEqualTo(6);

        Snapshot live = compile(newCompiler(), text + "  - { name: e, match: { path: /e }, policies: [rule], to: u }");
        assertThat(cache.compilations()).as("also with another compiler").isEqualTo(6);

        Files.writeString(file, CONTRACT.replace("get", "put"));
        compile(compiler, text);
        assertThat(cache.compilations()).isEqualTo(7);

        Files.writeString(file, "{ \"openapi\": \"3.0.3\" }");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> compile(compiler, text))
                    .isInstanceOf(StagingException.class)
                    .hasMessageContaining("describes no path");
        }
        assertThat(cache.compilations()).as("a rejection is kept too").isEqualTo(8);

        System.gc();
        Files.writeString(file, CONTRACT);
        compile(compiler, text);
        assertThat(cache.compilations()).as("a snapshot keeps what it uses").isEqualTo(8);
        assertThat(live.routing().names()).contains("e");
    }

    @Test
    void aCancelledCompilationCompilesNothingMore() throws IOException {
        String text = EXPENSIVE.formatted(Files.writeString(folder.resolve("api.json"), CONTRACT));
        Compilation compilation = new Compilation();
        CompilerPorts ports = ports();
        SnapshotCompiler cancelling = new SnapshotCompiler(
                IncrementalCompilationTest.with(
                        ports, ports.secrets(), new ConfigFiles(folder, _ -> compilation.cancel())),
                cache);

        assertThatThrownBy(
                        () -> cancelling.compile(1, "", Configuration.of(text).document(), compilation))
                .isInstanceOf(CancellationException.class);
        assertThat(cache.compilations())
                .as("only the rule comes before the first file")
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 600", "true, 3500"})
    void oneNewRouteAllocatesLittleForEachOtherRoute(boolean ownUpstreams, int maxBytes) {
        int routes = 2_000;
        String text = """
                weir: 1
                upstreams:
                %spolicies:
                  - { name: key, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
                  - { name: limit, rate-limit: { key: consumer, rate: 100/s } }
                routes:
                """.formatted(IntStream.range(0, ownUpstreams ? routes : 1)
                        .mapToObj("  - { name: u%d, endpoints: ['127.0.0.1:1'] }\n"::formatted)
                        .collect(Collectors.joining()))
                + IntStream.range(0, routes)
                        .mapToObj(i -> ROUTE.formatted("r" + i, ownUpstreams ? i : 0))
                        .collect(Collectors.joining());
        RevisionReader reader = new RevisionReader();
        Snapshot live = compiler.compile(
                1, "", reader.read(text, "test.yaml", GatewayConfig.EMPTY).orThrow());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int change = 0; change < 3; change++) {
            text += ROUTE.formatted("new" + change, 0);
            long before = threads.getCurrentThreadAllocatedBytes();
            GatewayConfig next = reader.read(text, "test.yaml", live.document()).orThrow();
            StoredMistakes.requireNoNew(live.document(), new Configuration(text, next), "test.yaml");
            Snapshot compiled = compiler.compile(live.revision() + 1, "", next);
            FormerRouteTable.after(FormerRoutes.NONE, live, compiled, 0);
            assertThat(Warnings.of(next)).isEmpty();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            live = compiled;
        }
        assertThat(least / routes).isLessThan(maxBytes);
    }

    private SnapshotCompiler newCompiler() {
        return new SnapshotCompiler(ports(), cache);
    }

    private static CompilerPorts ports() {
        return FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE);
    }

    private static Snapshot compile(SnapshotCompiler compiler, String text) {
        return compiler.compile(1, "", Configuration.of(text).document());
    }
}
