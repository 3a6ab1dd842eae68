package io.weir.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.controller.Controller;
import io.weir.config.controller.ControllerHost;
import io.weir.config.controller.ControllerProblem;
import io.weir.config.model.Endpoint;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.Parts;
import io.weir.kubernetes.translate.Capacity;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Settings;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.node.ObjectNode;

/** What the controller does when the objects do not fit. It needs no API server, because no status is written. */
class ReconcilerTest implements ControllerHost {
    private static final String REFUSED = "changes of Kubernetes objects are refused, and the last state is served: ";

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final BlockingQueue<String> applied = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> problems = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> followed = new LinkedBlockingQueue<>();
    private final ApiClient api;
    private final Reconciler reconciler;
    private volatile String part = "";

    /** Another part of the configuration. */
    private volatile String main = "weir: 1";

    /** A node has no room for a part with this text. */
    private volatile String tooLarge = "nothing";

    private volatile Result result = new Result.Applied();

    ReconcilerTest(@TempDir Path folder) throws IOException {
        api = ApiClient.connect(Optional.of(Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{ name: test, context: { cluster: test } }]
                clusters: [{ name: test, cluster: { server: "http://api.invalid" } }]
                """)));
        Settings settings = new Settings(
                Optional.empty(), Optional.empty(), "0.0.0.0", "weir", List.of(), false, Optional.empty(), false);
        reconciler =
                new Reconciler(api, this, settings, new Capacity(1 << 20), new Problems(clock(), this::setProblem));
        put(Kind.GATEWAY_CLASS, "", "weir", "{controllerName: weir.io/gateway-controller}");
        put(Kind.GATEWAY, "app", "gw", "{gatewayClassName: weir, listeners: [{name: l, port: 80, protocol: HTTP}]}");
        put(Kind.SERVICE, "app", "shop", "{ports: [{name: web, port: 80}]}");
        route("first", 1);
    }

    @AfterEach
    void stop() {
        thread.shutdownNow();
        api.close();
    }

    private void start() {
        thread.submit(() -> {
            reconciler.run();
            return reconciler;
        });
    }

    private void put(Kind kind, String namespace, String name, String spec) {
        ObjectNode object = DataFormat.JSON
                .mapper()
                .valueToTree(Map.of(
                        "metadata", Map.of("namespace", namespace, "name", name), "spec", new Yaml().load(spec)));
        reconciler.store().put(reconciler.store().trim(kind, object));
    }

    private void route(String name, int paths) {
        String matches = IntStream.range(0, paths)
                .mapToObj(path -> "{path: {value: /" + name + path + "}}")
                .collect(Collectors.joining(", "));
        put(
                Kind.HTTP_ROUTE,
                "app",
                name,
                "{parentRefs: [{name: gw}], rules: [{matches: [" + matches
                        + "], backendRefs: [{name: shop, port: 80}]}]}");
    }

    @Test
    void onlyAdditionalRoutesAreRejectedUntilSomeAreDeleted() throws InterruptedException {
        route("large", 150);
        start();
        assertThat(applied.take()).contains("first", "large");

        route("other", 150);
        assertThat(problems.take()).contains("HTTPRoute app/other", "heap of 1 MiB", "core.heap");
        put(
                Kind.WEIR_POLICY,
                "app",
                "p",
                "{targetRefs: [{kind: HTTPRoute, name: first}], address: {allow: [10.0.0.0/8]}}");
        assertThat(applied.take()).contains("first", "large", "10.0.0.0/8").doesNotContain("_other_");

        reconciler.store().remove(new ObjectKey(Kind.HTTP_ROUTE, "app", "large"));
        assertThat(applied.take()).contains("first", "_other_").doesNotContain("large");
        while (!problems.take().equals("none")) {
            assertThat(applied).isEmpty();
        }
    }

    @Test
    void whatAnotherPartStillNamesIsClosedAndHoldsNothingUp() throws InterruptedException {
        put(Kind.WEIR_POLICY, "app", "p", "{targetRefs: [{kind: HTTPRoute, name: first}], cors: {origins: '*'}}");
        main =
                "weir: 1\nroutes: [{ name: own, match: { path: /own }, policies: [weirpolicy_app_p], to: service_app_shop_80 }]";
        start();
        assertThat(applied.take()).contains("first", "cors");

        reconciler.store().remove(new ObjectKey(Kind.HTTP_ROUTE, "app", "first"));
        assertThat(applied.take().replace("\"", ""))
                .contains(
                        "{name:service_app_shop_80,endpoints:[]}", "{name:weirpolicy_app_p,maintenance:{enabled:true}}")
                .doesNotContain("first");

        route("first", 1);
        assertThat(applied.take()).contains("app/shop:web", "cors").doesNotContain("maintenance");
    }

    @Test
    void theStoreTakesNoMoreThanItsShareAndAdditionalRoutesGiveWay() {
        String large = "{text: " + "x".repeat(100_000) + "}";
        ObjectStore store = reconciler.store();
        List.of("a", "b", "c").forEach(name -> put(Kind.HTTP_ROUTE, "app", name, large));
        assertThat(store.firstLeftOut()).contains(new ObjectKey(Kind.HTTP_ROUTE, "app", "c"));
        assertThat(store.withRoom()).isEmpty();

        List.of("p", "q").forEach(name -> put(Kind.WEIR_POLICY, "app", name, large));
        assertThat(store.get(new ObjectKey(Kind.WEIR_POLICY, "app", "q"))).isPresent();
        assertThat(store.get(new ObjectKey(Kind.HTTP_ROUTE, "app", "a"))).isEmpty();
        assertThatThrownBy(() -> put(Kind.WEIR_POLICY, "app", "r", large))
                .isInstanceOf(Capacity.ExceededException.class);

        store.replaceAll(Kind.WEIR_POLICY, List.of());
        assertThat(store.withRoom()).contains(new ObjectKey(Kind.HTTP_ROUTE, "app", "c"));
    }

    @Test
    void whileANodeHasNoRoomForARouteAPolicyTakesEffect() throws InterruptedException {
        start();
        assertThat(applied.take()).contains("first");
        tooLarge = "_second_";
        route("second", 1);
        assertThat(problems.take()).contains("HTTPRoute app/second");

        put(
                Kind.WEIR_POLICY,
                "app",
                "p",
                "{targetRefs: [{kind: HTTPRoute, name: first}], address: {allow: [10.0.0.0/8]}}");
        assertThat(applied.take()).contains("10.0.0.0/8").doesNotContain("_second_");
    }

    @Test
    void withoutAllObjectsNothingIsAppliedButThePodsOfTheLivePartAreFollowed() throws InterruptedException {
        part = "{\"upstreams\":[{\"name\":\"old\",\"endpoints\":[\"service:other/old:web\"]}]}";
        reconciler.setIncomplete(Kind.WEIR_POLICY, true);
        start();
        assertThat(List.of(followed.take(), followed.take())).containsExactly("other/old:web", "app/shop:web");

        put(Kind.SERVICE, "app", "shop", "{ports: [{name: later, port: 80}]}");
        assertThat(followed.take()).isEqualTo("app/shop:later");
        assertThat(applied).isEmpty();

        reconciler.setIncomplete(Kind.WEIR_POLICY, false);
        assertThat(applied.take()).contains("app/shop:later");
    }

    @Test
    void aPartThatANodeHasNoRoomForIsReportedAndNotTriedWithEachChange() throws InterruptedException {
        result = new Result.TooLarge("c2: it needs more heap");
        start();
        assertThat(problems.take()).isEqualTo(REFUSED + "c2: it needs more heap");
        assertThat(followed.take()).isEqualTo("app/shop:web");

        for (String port : List.of("longer", "even-longer")) {
            put(Kind.SERVICE, "app", "shop", "{ports: [{name: " + port + ", port: 80}]}");
            assertThat(followed.take()).isEqualTo("app/shop:" + port);
        }
        assertThat(applied).as("with and without its routes").hasSize(2);
    }

    @Override
    public String part() {
        return part;
    }

    @Override
    public Result apply(String next, Map<String, byte[]> secrets, String message) {
        ParseResult read =
                ConfigReader.read(Parts.of(main).with(Controller.PART, next).stored(), Parts.MAIN);
        if (read.document().isEmpty()) {
            return new Result.Invalid(read.mistakes());
        }
        if (next.contains(tooLarge)) {
            return new Result.TooLarge("c2: it needs more heap");
        }
        if (!next.equals(part)) {
            applied.add(next);
        }
        part = result instanceof Result.Applied ? next : part;
        return result;
    }

    @Override
    public void setEndpoints(Map<String, List<Endpoint>> byName) {
        followed.addAll(byName.keySet());
    }

    @Override
    public void setProblem(Optional<ControllerProblem> problem) {
        problems.add(problem.map(ControllerProblem::text).orElse("none"));
    }

    @Override
    public InstantSource clock() {
        return InstantSource.system();
    }

    @Override
    public void onRevision(Runnable listener) {}

    @Override
    public void retainEndpoints(Set<String> names) {}

    @Override
    public void setCertificates(byte[] authorities, byte[] client) {}
}
