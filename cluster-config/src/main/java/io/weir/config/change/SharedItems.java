package io.weir.config.change;

import io.weir.config.model.Api;
import io.weir.config.model.Certificate;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Shares equal items between two revisions. Both are in memory during an update, and most changes are small. Pure. */
public final class SharedItems {
    private SharedItems() {}

    /** A configuration equal to {@code next} that reuses the unchanged items of {@code before}. */
    public static GatewayConfig of(GatewayConfig before, GatewayConfig next) {
        return new GatewayConfig(
                share(before.listeners(), next.listeners(), Listener::name),
                share(before.upstreams(), next.upstreams(), Upstream::name),
                share(before.policies(), next.policies(), Policy::name),
                share(before.apis(), next.apis(), Api::name),
                share(before.routes(), next.routes(), Route::name),
                share(before.consumers(), next.consumers(), Consumer::name),
                share(before.certificates(), next.certificates(), Certificate::name),
                next.alerts(),
                next.plans(),
                next.webhooks(),
                next.backups(),
                next.defaults(),
                next.closed());
    }

    private static <T> List<T> share(List<T> before, List<T> next, Function<T, String> nameOf) {
        ChangedRange<T> changed = ChangedRange.of(before, next);
        if (changed.before().isEmpty() && changed.after().isEmpty()) {
            return before;
        }
        Map<String, T> known = new HashMap<>();
        changed.before().forEach(item -> known.put(nameOf.apply(item), item));
        List<T> shared = new ArrayList<>(next.size());
        before.subList(0, changed.start()).forEach(shared::add);
        for (T item : changed.after()) {
            T earlier = known.get(nameOf.apply(item));
            shared.add(item.equals(earlier) ? earlier : item);
        }
        shared.addAll(before.subList(changed.start() + changed.before().size(), before.size()));
        return shared;
    }
}
