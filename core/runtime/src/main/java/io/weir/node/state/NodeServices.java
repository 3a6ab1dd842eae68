package io.weir.node.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** What features use of the running node and of each other, by type. Immutable. */
public final class NodeServices {
    public static final NodeServices NONE = new NodeServices(Map.of());

    private final Map<Class<?>, Object> byType;

    private NodeServices(Map<Class<?>, Object> byType) {
        this.byType = byType;
    }

    public <T> NodeServices with(Class<T> type, T service) {
        Map<Class<?>, Object> all = new HashMap<>(byType);
        all.put(type, service);
        return new NodeServices(all);
    }

    public <T> T get(Class<T> type) {
        return type.cast(Objects.requireNonNull(byType.get(type), () -> "the node has no " + type.getName()));
    }
}
