package io.weir.node.warmup;

import io.weir.node.auth.token.ThrowawayIssuer;
import io.weir.node.dataplane.WarmUpClient.Request;
import io.weir.node.dataplane.WarmUpClient.Target;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The requests of the warm-up. They vary as those of real clients do, because the JIT compiler leaves out a branch that it has never seen,
 * and compiles the method again when a request takes it.
 */
final class SampleRequests {
    private static final int TOKENS_PER_ROUND = 128;
    private static final int MAX_TOKENS = 1024;
    private static final List<String> PATHS =
            List.of("a", "orders", "orders/1234/items", "search?q=green%20tea&page=2");

    private static final List<Map.Entry<String, String>> OPTIONAL_HEADERS = List.of(
            Map.entry("user-agent", "Mozilla/5.0 (X11; Linux x86_64) Weir/1 (warm-up)"),
            Map.entry("accept", "*/*"),
            Map.entry("accept-encoding", "gzip, deflate, br"),
            Map.entry("accept-language", "en-US,en;q=0.9"),
            Map.entry("cookie", "theme=dark; session=0123456789abcdef"),
            Map.entry("x-forwarded-for", "192.0.2.1"));

    final String apiKey = UUID.randomUUID().toString();

    private final WarmUpPlan plan;
    private final Optional<ThrowawayIssuer> issuer;
    private final List<String> tokens = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);

    SampleRequests(WarmUpPlan plan) throws GeneralSecurityException {
        this.plan = plan;
        issuer = plan.has(WarmUpPlan.JWT) ? Optional.of(new ThrowawayIssuer()) : Optional.empty();
    }

    String keySet() {
        return issuer.orElseThrow().keySet();
    }

    /** Call before each round. Signing all tokens at once would keep the compiler waiting, and a stop too. */
    void addTokens(Instant now) throws GeneralSecurityException {
        for (int i = 0; issuer.isPresent() && i < TOKENS_PER_ROUND && tokens.size() < MAX_TOKENS; i++) {
            tokens.add("Bearer " + issuer.get().token("user-" + tokens.size(), now));
        }
    }

    /** For one thread at a time. */
    Request next(Target target) {
        boolean routed = !target.listener().equals(WarmUpPlan.TCP);
        // The first route has the credentials, if there are any, and gets at least half of the requests.
        String route = plan.routes()
                .get(random.nextBoolean() ? 0 : random.nextInt(plan.routes().size()))
                .name();
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        for (int i = random.nextInt(2 * OPTIONAL_HEADERS.size()); i < OPTIONAL_HEADERS.size(); i++) {
            headers.add(OPTIONAL_HEADERS.get(i));
        }
        if (routed && random.nextInt(200) == 0) {
            return new Request("/missing", headers, "", false);
        }
        boolean needsCredential = routed && (route.equals(WarmUpPlan.JWT) || route.equals(WarmUpPlan.API_KEY));
        String path = "/" + route + "/" + random.nextInt(plan.backends().size()) + "/"
                + PATHS.get(random.nextInt(PATHS.size()));
        if (needsCredential && random.nextInt(200) == 0) {
            return new Request(path, headers, "", false);
        }
        if (needsCredential) {
            headers.add(
                    route.equals(WarmUpPlan.JWT)
                            ? Map.entry("authorization", tokens.get(random.nextInt(tokens.size())))
                            : Map.entry("x-api-key", apiKey));
        }
        String body = body(route);
        if (!body.isEmpty()) {
            headers.add(Map.entry("content-type", "application/json"));
            headers.add(Map.entry("content-length", Integer.toString(body.length())));
        }
        return new Request(path, headers, body, true);
    }

    private String body(String route) {
        return switch (route) {
            case "graphql" -> "{\"query\":\"query Orders { orders { id items { sku } } }\"}";
            case "validate" -> WarmUpPlan.JSON;
            case "csrf" -> "";
            default -> random.nextInt(8) == 0 ? WarmUpPlan.JSON : "";
        };
    }
}
