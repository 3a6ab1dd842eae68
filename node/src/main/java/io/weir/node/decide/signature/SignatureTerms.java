package io.weir.node.decide.signature;

import java.util.List;

/**
 * Coverage and time requirements for signatures.
 *
 * @param components required components; {@code content-digest} only with a body
 * @param maxAgeSeconds since {@code created}
 */
public record SignatureTerms(List<String> components, long maxAgeSeconds, long leewaySeconds, boolean needsNonce) {
    /** The maximum validity window of a signature, in seconds. */
    public long validitySeconds() {
        return maxAgeSeconds + 2 * leewaySeconds;
    }

    /** Checks the requirements without verifying the signature. */
    public boolean accept(SignatureInput input, SignedRequest request, long nowSeconds) {
        return isTimely(input, nowSeconds)
                && !(needsNonce && input.nonce().isEmpty())
                && components.stream().allMatch(component -> isCovered(component, input, request));
    }

    private boolean isTimely(SignatureInput input, long nowSeconds) {
        return input.created() >= 0
                && input.created() <= nowSeconds + leewaySeconds
                && nowSeconds <= input.created() + maxAgeSeconds + leewaySeconds
                && (input.expires() == SignatureInput.NEVER || nowSeconds < input.expires() + leewaySeconds);
    }

    /** Equivalent coverage counts: the whole target covers its parts, and all parts cover the whole. */
    private static boolean isCovered(String component, SignatureInput input, SignedRequest request) {
        if (input.covers(component)) {
            return true;
        }
        return switch (component) {
            case "content-digest" -> !request.hasBody();
            case "@target-uri" ->
                input.covers("@authority") && isCovered("@path", input, request) && isCovered("@query", input, request);
            case "@path" -> input.covers("@request-target") || input.covers("@target-uri");
            case "@query" ->
                input.covers("@request-target")
                        || input.covers("@target-uri")
                        || !request.head().hasQuery();
            case "@request-target" ->
                input.covers("@target-uri") || input.covers("@path") && isCovered("@query", input, request);
            case "@authority", "@scheme" -> input.covers("@target-uri");
            default -> false;
        };
    }
}
