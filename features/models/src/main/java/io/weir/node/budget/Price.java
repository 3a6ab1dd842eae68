package io.weir.node.budget;

import io.weir.node.models.ModelApi;

/**
 * What a million tokens cost, in millionths.
 *
 * @param maxInput the most input tokens that the model accepts; 0 if that is not known
 * @param maxOutput the limit that is written into requests without one
 * @param onlyMaxTokens the server does not know {@code max_completion_tokens}
 */
public record Price(
        long input,
        long cachedInput,
        long cacheWrite,
        long longCacheWrite,
        long output,
        long maxInput,
        long maxOutput,
        boolean onlyMaxTokens) {
    /** With the highest price of 10^12, no product overflows. */
    static final long MAX_TOKENS = 1_000_000_000;

    private static final long MILLION = 1_000_000;

    /** Each token is of one kind. */
    record Tokens(long input, long cachedInput, long cacheWrite, long longCacheWrite, long output) {
        static final Tokens NONE = new Tokens(0, 0, 0, 0, 0);

        long allInput() {
            return input + cachedInput + cacheWrite + longCacheWrite;
        }
    }

    /** In millionths, rounded up. */
    long of(Tokens tokens) {
        return sum(
                new long[] {input, cachedInput, cacheWrite, longCacheWrite, output},
                new long[] {tokens.input, tokens.cachedInput, tokens.cacheWrite, tokens.longCacheWrite, tokens.output});
    }

    /** Whatever kind the input turns out to be. */
    long atMost(ModelApi api, long inputTokens, long outputTokens) {
        long dearest = api == ModelApi.EMBEDDINGS ? input : Math.max(input, cacheWrite);
        dearest = Math.max(Math.max(dearest, cachedInput), api == ModelApi.MESSAGES ? longCacheWrite : 0);
        return sum(new long[] {dearest, output}, new long[] {inputTokens, outputTokens});
    }

    private static long sum(long[] prices, long[] tokens) {
        long whole = 0;
        long fractions = 0;
        for (int i = 0; i < prices.length; i++) {
            long count = Math.min(MAX_TOKENS, tokens[i]);
            whole += count * (prices[i] / MILLION);
            fractions += count * (prices[i] % MILLION);
        }
        return whole + (fractions + MILLION - 1) / MILLION;
    }
}
