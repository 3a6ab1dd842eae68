package io.weir.config.parse;

import io.weir.config.model.GatewayDocument;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Either a valid configuration or all its errors.
 *
 * @param policies the position of each policy in a valid configuration, by name
 */
public record ParseResult(Optional<GatewayDocument> document, List<Mistake> mistakes, Map<String, Position> policies) {
    public ParseResult {
        mistakes = List.copyOf(mistakes);
        policies = Map.copyOf(policies);
    }

    static ParseResult of(GatewayDocument document, Map<String, Position> policies) {
        return new ParseResult(Optional.of(document), List.of(), policies);
    }

    static ParseResult of(GatewayDocument document) {
        return of(document, Map.of());
    }

    /** Applies {@code change} to the configuration, if valid. */
    ParseResult with(UnaryOperator<GatewayDocument> change) {
        return new ParseResult(document.map(change), mistakes, policies);
    }

    static ParseResult wrong(List<Mistake> mistakes) {
        return new ParseResult(Optional.empty(), mistakes, Map.of());
    }

    /** @throws IllegalArgumentException listing the errors, if any */
    public GatewayDocument orThrow() {
        return document.orElseThrow(() -> new IllegalArgumentException(
                String.join("\n", mistakes.stream().map(Mistake::toString).toList())));
    }
}
