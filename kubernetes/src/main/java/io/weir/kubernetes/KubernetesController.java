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
        host.setCertificates(api.authorities, api.clientCertificate);
        Reconciler reconciler = new Reconciler(api, host, settings(settings));
        Definitions definitions = new Definitions();
        ReadFailures failures = new ReadFailures(host.clock(), host::setProblem);
        CountDownLatch listed = new CountDownLatch(Kind.values().length);
        List<Thread> threads = new ArrayList<>();
        threads.add(thread("definitions", new Reflector(api, Definitions.RESOURCE, definitions, failures)::run));
        for (Kind kind : Kind.values()) {
            Reflector.Resource resource = new Reflector.Resource(
                    api.path(kind, ""), () -> api.path(kind, ""), kind == Kind.SECRET ? OWN_SECRETS : "", false);
            threads.add(thread(
                    kind.plural(),
                    new Reflector(
                                    api,
                                    resource,
                                    new KindSink(kind, api, reconciler, definitions, failures, listed),
                                    failures)::run));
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
        return new Settings(
                settings.addressPool(),
                key(Kind.SERVICE, settings.service()),
                "0.0.0.0",
                settings.ingressClass(),
                settings.trusted(),
                settings.proxyProtocol(),
                key(Kind.SECRET, settings.defaultCertificate()),
                settings.externalNames());
    }

    private static Optional<ObjectKey> key(Kind kind, Optional<String> name) {
        return name.map(text -> text.split("/")).map(pieces -> new ObjectKey(kind, pieces[0], pieces[1]));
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
        private final ApiClient api;
        private final String name;
        private final Reconciler reconciler;
        private final ReadFailures failures;
        private final ObjectStore store;
        private final @Nullable PodTracker pods;
        private final Definitions definitions;
        private final CountDownLatch listed;
        private boolean counted;

        KindSink(
                Kind kind,
                ApiClient api,
                Reconciler reconciler,
                Definitions definitions,
                ReadFailures failures,
                CountDownLatch listed) {
            this.api = api;
            this.name = api.path(kind, "");
            this.reconciler = reconciler;
            this.failures = failures;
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
            reconciler.setUnreadable(kind, false);
            count();
        }

        private void count() {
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
            definitions.awaitInstallation(kind, lasting, installed -> {
                if (installed) {
                    failures.failed(
                            name,
                            kind.plural() + " are installed in a version that Weir cannot read (expected "
                                    + String.join(" or ", kind.versions()) + ")");
                    goOnWithout();
                } else {
                    replaceAll(List.of());
                }
            });
        }

        @Override
        public boolean triesOtherPath() {
            return api.tryOlderVersion(kind);
        }

        @Override
        public void forbidden() throws InterruptedException {
            if (definitions.mayBeInstalled(kind)) {
                goOnWithout();
            } else {
                failures.succeeded(name);
                notFound(true);
            }
        }

        /** Objects that were listed before stay in use. */
        private void goOnWithout() {
            if (!counted && kind.isOptional()) {
                reconciler.setUnreadable(kind, true);
                count();
            }
        }
    }
}
