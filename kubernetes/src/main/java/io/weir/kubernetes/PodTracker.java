package io.weir.kubernetes;

import io.weir.config.controller.ControllerHost;
import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ValueParsers;
import io.weir.kubernetes.translate.EndpointSlices;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import io.weir.kubernetes.translate.ServicePort;
import io.weir.protocol.http.value.IpAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Publishes the pods of the Service ports that are in use, on the thread that reads the EndpointSlices. Thread-safe. */
final class PodTracker {
    private final Map<ObjectKey, Map<ObjectKey, Resource>> slicesByService = new HashMap<>();
    private final Map<ObjectKey, ObjectKey> serviceBySlice = new HashMap<>();
    private final Map<ObjectKey, Set<ServicePort>> portsByService = new HashMap<>();
    private final ControllerHost host;
    private final Set<ServicePort> followed = new HashSet<>();

    // Most translations have the same instance as the one before.
    private Set<ServicePort> lastFollowed = Set.of();
    private @Nullable Set<ServicePort> retained;

    PodTracker(ControllerHost host) {
        this.host = host;
    }

    static Resource trim(ObjectNode slice) {
        ObjectNode metadata = slice.withObjectProperty("metadata").retain("name", "namespace", "labels");
        metadata.withObjectProperty("labels").retain("kubernetes.io/service-name");
        slice.path("endpoints").forEach(endpoint -> ((ObjectNode) endpoint).retain("addresses", "conditions", "zone"));
        return Resource.of(Kind.ENDPOINT_SLICE, slice.retain("metadata", "addressType", "endpoints", "ports"));
    }

    /** Call before a revision that uses the ports, so that their pods are known when its first request arrives. */
    synchronized void follow(Set<ServicePort> ports) {
        if (ports.equals(lastFollowed)) {
            return;
        }
        lastFollowed = ports;
        List<ServicePort> added = ports.stream().filter(followed::add).toList();
        added.forEach(port -> portsByService
                .computeIfAbsent(service(port), _ -> new HashSet<>())
                .add(port));
        publish(added.stream());
    }

    /** Call after that revision is live. */
    synchronized void retain(Set<ServicePort> ports) {
        if (followed.size() == ports.size() && ports.equals(retained)) {
            return;
        }
        boolean isFirst = retained == null;
        retained = ports;
        lastFollowed = Set.of();
        if (followed.retainAll(ports) || isFirst) {
            portsByService.values().removeIf(own -> {
                own.retainAll(ports);
                return own.isEmpty();
            });
            host.retainEndpoints(ports.stream().map(PodTracker::name).collect(Collectors.toSet()));
        }
    }

    synchronized void replaceAll(List<Resource> slices) {
        slicesByService.clear();
        serviceBySlice.clear();
        slices.forEach(this::add);
        publish(followed.stream());
    }

    synchronized void put(Resource slice) {
        Optional<ObjectKey> before = take(slice.key());
        add(slice);
        publishServices(Stream.concat(before.stream(), EndpointSlices.service(slice.node()).stream()));
    }

    synchronized void remove(ObjectKey slice) {
        publishServices(take(slice).stream());
    }

    private void add(Resource slice) {
        ObjectKey key = slice.key();
        EndpointSlices.service(slice.node()).ifPresent(service -> {
            serviceBySlice.put(key, service);
            slicesByService.computeIfAbsent(service, _ -> new HashMap<>(2)).put(key, slice);
        });
    }

    /** Returns the Service that it belonged to. */
    private Optional<ObjectKey> take(ObjectKey key) {
        Optional<ObjectKey> service = Optional.ofNullable(serviceBySlice.remove(key));
        service.ifPresent(owner -> slicesByService.computeIfPresent(owner, (_, slices) -> {
            slices.remove(key);
            return slices.isEmpty() ? null : slices;
        }));
        return service;
    }

    private void publishServices(Stream<ObjectKey> services) {
        publish(services.distinct().flatMap(service -> portsByService.getOrDefault(service, Set.of()).stream()));
    }

    private void publish(Stream<ServicePort> ports) {
        Map<String, List<Endpoint>> pods = ports.collect(Collectors.toMap(PodTracker::name, this::pods));
        if (!pods.isEmpty()) {
            host.setEndpoints(pods);
        }
    }

    private List<Endpoint> pods(ServicePort port) {
        return EndpointSlices.endpoints(
                        slicesByService.getOrDefault(service(port), Map.of()).values().stream()
                                .map(Resource::node)
                                .toList(),
                        port.portName())
                .stream()
                // A name would be looked up on the thread that applies all endpoints.
                .filter(pod -> IpAddress.parse(pod.host()) != null)
                .map(pod -> new Endpoint(
                        Endpoint.Kind.HOST,
                        new HostPort(pod.host(), pod.port()),
                        pod.draining() ? 0 : 1,
                        0,
                        pod.zone().flatMap(ValueParsers::name).orElse("")))
                .toList();
    }

    private static ObjectKey service(ServicePort port) {
        return new ObjectKey(Kind.SERVICE, port.namespace(), port.service());
    }

    private static String name(ServicePort port) {
        return port.namespace() + "/" + port.service() + ":" + port.portName();
    }
}
