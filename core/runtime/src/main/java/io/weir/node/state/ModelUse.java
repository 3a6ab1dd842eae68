package io.weir.node.state;

import io.weir.protocol.admin.Money;
import java.util.Objects;

/**
 * What a request has used of a model API or a priced tool, for logs and traces. Absent texts are empty, absent numbers -1.
 *
 * @param api and {@code operation} are named as in OpenTelemetry's conventions for generative AI
 * @param model as the last provider was asked for it
 * @param responseModel as that provider has named it
 * @param inputTokens including the cached ones
 * @param cost of all attempts, in millionths
 */
public record ModelUse(
        String api,
        String operation,
        String model,
        String responseModel,
        long inputTokens,
        long cachedTokens,
        long outputTokens,
        long cost) {
    public static final ModelUse NONE = new ModelUse("", "", "", "", -1, -1, -1, -1);

    /** What is attached to the request so far. */
    public static ModelUse of(CoreContext exchange) {
        return Objects.requireNonNullElse(exchange.attached(ModelUse.class), NONE);
    }

    /** For the next attempt. The cost of earlier ones stays. */
    public ModelUse asking(String nextApi, String nextOperation, String nextModel) {
        return new ModelUse(nextApi, nextOperation, nextModel, "", -1, -1, -1, cost);
    }

    public ModelUse withTokens(String named, long input, long cached, long output) {
        return new ModelUse(api, operation, model, named, input, cached, output, cost);
    }

    public ModelUse plusCost(long more) {
        return new ModelUse(
                api,
                operation,
                model,
                responseModel,
                inputTokens,
                cachedTokens,
                outputTokens,
                Math.max(0, cost) + more);
    }

    public String costText() {
        return cost < 0 ? "" : Money.text(cost);
    }
}
