package io.weir.node.pages;

import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Errors.Page;
import io.weir.node.state.CoreModule.CoreGateway;
import io.weir.policy.api.ConfigFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The error pages of one configuration, each loaded once. Confined to the thread that compiles it. */
final class ErrorPages {
    private final Map<String, List<Page>> byListener = new HashMap<>();
    private final Map<String, ErrorPagesFilter> byPolicy = new HashMap<>();
    private final ConfigFiles files;

    ErrorPages(CoreGateway gateway) {
        files = gateway.files();
        for (Listener listener : gateway.configuration().listeners()) {
            for (Policy.Errors policy : gateway.policies(listener.policies(), Policy.Errors.class)) {
                byListener
                        .computeIfAbsent(listener.name(), _ -> new ArrayList<>())
                        .addAll(ErrorPagesFilter.loaded(policy, files));
            }
        }
    }

    ErrorPagesFilter of(Policy.Errors policy) {
        return byPolicy.computeIfAbsent(
                policy.name(), _ -> new ErrorPagesFilter(ErrorPagesFilter.loaded(policy, files), byListener));
    }

    /** Null if no listener has error pages. */
    @Nullable
    ErrorPagesFilter ofListeners() {
        return byListener.isEmpty() ? null : new ErrorPagesFilter(List.of(), byListener);
    }
}
