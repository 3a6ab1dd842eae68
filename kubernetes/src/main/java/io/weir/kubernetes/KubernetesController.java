package io.weir.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.controller.Controller;
import io.weir.config.controller.ControllerHost;
import io.weir.config.formation.NodeSettings;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Settings;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Starts the threads of the controller: one for each watch, the {@link Reconciler} and the {@link StatusWriter}. */
public final class KubernetesController implements Controller {
    /** Helm keeps each release in a Secret of up to a megabyte. */
    private static final String OWN_SECRETS = "type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token";

    private interface Job {
        void run() throws InterruptedException;
    }

    @Override
    public Runnable start(NodeSettings.Kubernetes settings, ControllerHost host) throws IOException {
        ApiClient api = ApiClient.connect(settings.kubeconfig());
        Reconciler reconciler = new Reconciler(api, host, settings(settings));
        Definitions definitions = new Definitions();
        ReadFailures failures = new ReadFailures(InstantSource.system(), host::setProblem);
        CountDownLatch listed = new CountDownLatch(Kind.values().length);
        List<Thread> threads = new ArrayList<>();
        threads.add(thread("definitions", new Reflector(api, Definitions.RESOURCE, definitions, failures)::run));
        for (Kind kind : Kind.values()) {
            Reflector.Resource resource =
                    new Reflector.Resource(ApiClient.path(kind, ""), kind == Kind.SECRET ? OWN_SECRETS : "", false);
            threads.add(thread(
                    kind.plural(),
                    new Reflector(api, resource, new KindSink(kind, reconciler, definitions, listed), failures)::run));
        }
        threads.add(thread("status", reconciler.writer()::run));
        threads.add(thread("controller", () -> {
            listed.await();
            reconciler.run();
        }));
        threads.forEach(Thread::start);
        return () -> {
            threads.forEach(Thread::interrupt);
            api.close();
        };
    }

    private static Settings settings(NodeSettings.Kubernetes settings) {
        Optional<ObjectKey> service = settings.service()
                .map(name -> name.split("/"))
                .map(name -> new ObjectKey(Kind.SERVICE, name[0], name[1]));
        return new Settings(
                settings.addressPool(),
                service,
                "0.0.0.0",
                settings.ingressClass(),
                settings.trusted(),
                settings.proxyProtocol());
    }

    private static Thread thread(String name, Job job) {
        Thread thread = new Thread(
                () -> {
                    try {
                        job.run();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                },
                "weir-kubernetes-" + name);
        thread.setDaemon(true);
        return thread;
    }

    /** EndpointSlices bypass the translation. */
    private static final class KindSink implements Reflector.Sink {
        private final Kind kind;
        private final ObjectStore store;
        private final @Nullable PodTracker pods;
        private final Definitions definitions;
        private final CountDownLatch listed;
        private boolean counted;

        KindSink(Kind kind, Reconciler reconciler, Definitions definitions, CountDownLatch listed) {
            this.kind = kind;
            this.store = reconciler.store();
            this.pods = kind == Kind.ENDPOINT_SLICE ? reconciler.pods() : null;
            this.definitions = definitions;
            this.listed = listed;
        }

        @Override
        public JsonNode trim(ObjectNode object) {
            return pods == null ? store.trim(kind, object) : PodTracker.trim(object);
        }

        @Override
        public void replaceAll(List<JsonNode> objects) {
            if (pods == null) {
                store.replaceAll(kind, objects);
            } else {
                pods.replaceAll(objects);
            }
            if (!counted) {
                counted = true;
                listed.countDown();
            }
        }

        @Override
        public void put(JsonNode object) {
            if (pods == null) {
                store.put(kind, object);
            } else {
                pods.put(object);
            }
        }

        @Override
        public void remove(JsonNode object) {
            if (pods == null) {
                store.remove(ObjectKey.of(kind, object));
            } else {
                pods.remove(object);
            }
        }

        @Override
        public void notFound(boolean lasting) throws InterruptedException {
            definitions.awaitInstallation(kind, lasting, () -> replaceAll(List.of()));
        }
    }
}
