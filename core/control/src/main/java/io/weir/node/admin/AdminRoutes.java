package io.weir.node.admin;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** The endpoint table: method, path, required role, summary and handler. It has a few dozen entries and is searched linearly. */
public final class AdminRoutes {
    private final List<Resource> resources = new ArrayList<>();
    private final Map<String, List<String>> paths = new ConcurrentHashMap<>();
    private final Set<Resource> forParts = new HashSet<>();
    private final Set<Resource> forConsumerRole = new HashSet<>();
    private final Set<Resource> forPreviews = new HashSet<>();
    private final Set<Resource> forDryRuns = new HashSet<>();

    /** Handles a request on a virtual thread of its own, so it may block. May throw a {@link AdminException}. */
    public interface Handler {
        HttpResponse handle(AdminRequest call);
    }

    /**
     * One method of one path.
     *
     * @param path a template such as {@code /v1/upstreams/{upstream}}
     * @param role the minimum role; empty if no authentication is required
     * @param reads whether it takes a body
     * @param summary a short phrase for the API description
     */
    record Resource(
            String method, String path, Optional<AdminRole> role, boolean reads, String summary, Handler handler) {
        /** Whether the endpoint modifies state. Such calls are audited. */
        boolean changes() {
            return !method.equals("GET");
        }
    }

    /**
     * The result of a lookup.
     *
     * @param resource null if the path does not support the method
     * @param path the path parameters
     * @param methods the supported methods; empty if the path is unknown
     */
    record Found(@Nullable Resource resource, Map<String, String> path, Set<String> methods) {}

    /** @param path a name in braces stands for any one segment: {@code /v1/upstreams/{upstream}} */
    public AdminRoutes add(String method, String path, AdminRole role, String summary, Handler handler) {
        resources.add(new Resource(method, path, Optional.of(role), false, summary, handler));
        return this;
    }

    /** Adds an endpoint that reads its body with {@link JsonBody} or {@link TextBody}. */
    public AdminRoutes addWithBody(String method, String path, AdminRole role, String summary, Handler handler) {
        resources.add(new Resource(method, path, Optional.of(role), true, summary, handler));
        return this;
    }

    /** A POST that changes nothing, and so is not audited. */
    public AdminRoutes addQuery(String path, AdminRole role, String summary, Handler handler) {
        return addWithBody("POST", path, role, summary, call -> {
            call.attempt().changesNothing();
            return handler.handle(call);
        });
    }

    /** A GET that needs no token. */
    public AdminRoutes addPublic(String path, String summary, Handler handler) {
        resources.add(new Resource("GET", path, Optional.empty(), false, summary, handler));
        return this;
    }

    /** A POST with a body that needs no token. Each 401 counts as a wrong credential of the client's address. */
    public AdminRoutes addLogin(String path, String summary, Handler handler) {
        resources.add(new Resource("POST", path, Optional.empty(), true, summary, handler));
        return this;
    }

    /** Opens the endpoint that was added last to tokens of one part. Its handler must check them with {@code PartAccess}. */
    public AdminRoutes alsoForParts() {
        forParts.add(resources.getLast());
        return this;
    }

    /** Opens the endpoint that was added last to {@link AdminRole#CONSUMERS}, which includes no other role. */
    public AdminRoutes alsoForConsumerRole() {
        forConsumerRole.add(resources.getLast());
        return this;
    }

    /** Opens the endpoint that was added last to {@link AdminRole#PREVIEW}. It must change nothing that others can notice. */
    public AdminRoutes alsoForPreviews() {
        forPreviews.add(resources.getLast());
        return this;
    }

    /** As {@link #alsoForPreviews}, but only with {@code dry-run=true}. */
    public AdminRoutes alsoForDryRuns() {
        forDryRuns.add(resources.getLast());
        return this;
    }

    boolean acceptsPreview(Resource resource, AdminRequest call) {
        return forPreviews.contains(resource)
                || forDryRuns.contains(resource)
                        && call.query("dry-run").orElse("").equals("true");
    }

    boolean acceptsConsumerRole(Resource resource) {
        return forConsumerRole.contains(resource);
    }

    boolean acceptsPartTokens(Resource resource) {
        return forParts.contains(resource);
    }

    List<Resource> all() {
        return List.copyOf(resources);
    }

    private static List<String> segments(String path) {
        return List.of(path.substring(1).split("/"));
    }

    /** @param segments decoded */
    Found find(String method, List<String> segments) {
        // HEAD is handled like GET; the server omits the body.
        String wanted = method.equals("HEAD") ? "GET" : method;
        Set<String> methods = new TreeSet<>();
        int parameters = Integer.MAX_VALUE;
        for (Resource resource : resources) {
            Map<String, String> names = match(paths.computeIfAbsent(resource.path, AdminRoutes::segments), segments);
            // /v1/config/schema is not also /v1/config/{section}.
            if (names == null || names.size() > parameters) {
                continue;
            }
            parameters = names.size();
            if (resource.method.equals(wanted)) {
                return new Found(resource, names, Set.of(method));
            }
            methods.add(resource.method);
            if (resource.method.equals("GET")) {
                methods.add("HEAD");
            }
        }
        return new Found(null, Map.of(), methods);
    }

    private static @Nullable Map<String, String> match(List<String> path, List<String> segments) {
        if (path.size() != segments.size()) {
            return null;
        }
        Map<String, String> names = new LinkedHashMap<>();
        for (int i = 0; i < segments.size(); i++) {
            String expected = path.get(i);
            if (expected.startsWith("{")) {
                names.put(expected.substring(1, expected.length() - 1), segments.get(i));
            } else if (!expected.equals(segments.get(i))) {
                return null;
            }
        }
        return names;
    }
}
