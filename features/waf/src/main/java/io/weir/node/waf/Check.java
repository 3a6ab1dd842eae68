package io.weir.node.waf;

import java.util.concurrent.CompletableFuture;

/**
 * A transaction on its way to an engine.
 *
 * @param client whom it counts for when the engines are shared out
 * @param size in bytes
 * @param result is cancelled if the request ends first
 */
record Check(
        WafPolicy policy,
        RuleSet rules,
        Transaction transaction,
        String route,
        String client,
        long size,
        long queuedNanos,
        CompletableFuture<Verdict> result)
        implements FairQueue.Item {
    void fail(Verdict.Kind why) {
        result.complete(Verdict.of(why));
    }
}
