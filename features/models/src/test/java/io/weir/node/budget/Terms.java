package io.weir.node.budget;

import io.weir.config.parse.ConfigReader;
import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Budgets and requests for tests. JSON is written with single quotes. */
final class Terms {
    private Terms() {}

    /** @param fields of a budget, beside its key and amount */
    static BudgetPolicy of(String fields) {
        String document = "weir: 1\npolicies: [{ name: b, budget: { key: all, balance: 1, " + fields + " } }]";
        return (BudgetPolicy)
                ConfigReader.read(document, "test.yaml").orThrow().policies().getFirst();
    }

    /** That of the model {@code m}. */
    static Price price(String fields) {
        return Objects.requireNonNull(of("prices: { m: { " + fields + " } }").priceOf("m"));
    }

    static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    static ModelRequest request(ModelApi api, String body) throws ModelRequest.InvalidException {
        return ModelRequest.parse(
                api, api.isGemini() ? "/v1beta/models/m" + api.suffix : api.suffix, "application/json", json(body));
    }
}
