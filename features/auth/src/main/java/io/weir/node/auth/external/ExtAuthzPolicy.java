package io.weir.node.auth.external;

import io.weir.config.model.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Asks a server that speaks Envoy's external authorization protocol about each request.
 *
 * @param maxBodyBytes 0 if the server gets no body
 * @param context sent with each request as {@code context_extensions}
 */
public record ExtAuthzPolicy(
        String name,
        String upstream,
        Duration timeout,
        boolean admitsWhenDown,
        int maxBodyBytes,
        Map<String, String> context)
        implements Policy {
    public ExtAuthzPolicy {
        context = Map.copyOf(context);
    }

    @Override
    public List<String> calledUpstreams() {
        return List.of(upstream);
    }

    @Override
    public List<Admission> admissions() {
        Admission allowed = new Admission(upstream + " allows it", List.of(context, maxBodyBytes > 0));
        return admitsWhenDown ? List.of(allowed, new Admission(upstream + " is down", "")) : List.of(allowed);
    }
}
