package io.weir.kubernetes;

import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Takes what the watch of one kind finds, and tells the {@link Reconciler} whether its objects are known. */
abstract class KindSink<T> implements Reflector.Sink<T> {
    final Kind kind;
    final Reconciler reconciler;
    private final ApiClient api;
    private final String name;
    private final Problems failures;
    private final Definitions definitions;
    private final CountDownLatch listed;
    private boolean counted;

    /** @param listed counted down once, when the kind is listed or the controller goes on without it */
    private KindSink(
            Kind kind,
            ApiClient api,
            Reconciler reconciler,
            Definitions definitions,
            Problems failures,
            CountDownLatch listed) {
        this.kind = kind;
        this.api = api;
        this.name = api.path(kind, "");
        this.reconciler = reconciler;
        this.failures = failures;
        this.definitions = definitions;
        this.listed = listed;
    }

    abstract void store(List<T> all);

    @Override
    public void replaceAll(List<T> objects) {
        store(objects);
        reconciler.setUnreadable(kind, false);
        reconciler.setIncomplete(kind, false);
        count();
    }

    @Override
    public void full() {
        reconciler.setIncomplete(kind, true);
        count();
    }

    private void count() {
        if (!counted) {
            counted = true;
            listed.countDown();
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

    /** EndpointSlices bypass the translation. They have no limit, because traffic needs them. */
    static final class OfPods extends KindSink<Resource> {
        OfPods(
                ApiClient api,
                Reconciler reconciler,
                Definitions definitions,
                Problems failures,
                CountDownLatch listed) {
            super(Kind.ENDPOINT_SLICE, api, reconciler, definitions, failures, listed);
        }

        @Override
        public Resource trim(ObjectNode slice) {
            return PodTracker.trim(slice);
        }

        @Override
        void store(List<Resource> all) {
            reconciler.pods().replaceAll(all);
        }

        @Override
        public void put(Resource slice) {
            reconciler.pods().put(slice);
        }

        @Override
        public void remove(JsonNode slice) {
            reconciler.pods().remove(ObjectKey.of(kind, slice));
        }
    }

    static final class OfObjects extends KindSink<ObjectStore.Trimmed> {
        private boolean listing;
        private long listedBytes;

        OfObjects(
                Kind kind,
                ApiClient api,
                Reconciler reconciler,
                Definitions definitions,
                Problems failures,
                CountDownLatch listed) {
            super(kind, api, reconciler, definitions, failures, listed);
        }

        @Override
        public void beginList() {
            listing = true;
            listedBytes = 0;
        }

        @Override
        public ObjectStore.Trimmed trim(ObjectNode object) {
            ObjectStore.Trimmed trimmed = reconciler.store().trim(kind, object);
            if (listing) {
                trimmed = reconciler.store().admit(trimmed, listedBytes);
                listedBytes += trimmed.bytes();
                reconciler.store().checkList(listedBytes);
            }
            return trimmed;
        }

        @Override
        void store(List<ObjectStore.Trimmed> all) {
            listing = false;
            reconciler.store().replaceAll(kind, all);
        }

        @Override
        public void put(ObjectStore.Trimmed object) {
            reconciler.store().put(object);
        }

        @Override
        public void remove(JsonNode object) {
            reconciler.store().remove(ObjectKey.of(kind, object));
        }
    }
}
