package io.weir.node.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** What built-in policies use of the running node, by type. Immutable. */
public final class NodeServices {
    public static final NodeServices NONE = new NodeServices(Map.of(), () -> true);

    private final Map<Class<?>, Object> byType;
    private final BooleanSupplier caughtUp;

    private NodeServices(Map<Class<?>, Object> byType, BooleanSupplier caughtUp) {
        this.byType = byType;
        this.caughtUp = caughtUp;
    }

    public <T> NodeServices with(Class<T> type, T service) {
        Map<Class<?>, Object> all = new HashMap<>(byType);
        all.put(type, service);
        return new NodeServices(all, caughtUp);
    }

    /** The node is not ready before the condition holds. */
    public NodeServices awaiting(BooleanSupplier condition) {
        return new NodeServices(byType, () -> caughtUp.getAsBoolean() && condition.getAsBoolean());
    }

    public boolean caughtUp() {
        return caughtUp.getAsBoolean();
    }

    public <T> T get(Class<T> type) {
        return type.cast(Objects.requireNonNull(byType.get(type), () -> "the node has no " + type.getName()));
    }
}
