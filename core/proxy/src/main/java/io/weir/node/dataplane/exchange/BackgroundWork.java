package io.weir.node.dataplane.exchange;

import io.weir.node.state.CoreContext;
import io.weir.node.state.PeerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PeerDirectory;
import io.weir.policy.api.PeerDirectory.PeerReplyListener;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** What a filter starts beside its request: repetitions without a client, calls to other caches, and timers. Confined to its loop. */
record BackgroundWork(Exchange exchange, LoopExchanges traffic) implements FilterContext.Background {
    @Override
    public void repeat(Function<FilterContext, Filter.Outcome> instead) {
        Exchange again = traffic.begin(new DiscardingClientStream(exchange.client()));
        ((DiscardingClientStream) again.client()).serve(again);
        again.decision.repeat(exchange, instead);
    }

    @Override
    public void askPeer(PeerDirectory.CachePeer peer, byte[] question, Duration patience, PeerReplyListener response) {
        PeerCacheCall call = new PeerCacheCall(traffic, (PeerPlan) peer, question, patience.toNanos(), response);
        exchange.loop.events().execute(call::begin);
    }

    @Override
    public void schedule(Duration delay, Runnable then) {
        CoreContext.PluginCall caller = exchange.context.plugin;
        long began = exchange.record.startNanos;
        exchange.loop
                .events()
                .schedule(
                        caller == null ? then : () -> exchange.context.runForPlugin(then, caller, began),
                        delay.toNanos(),
                        TimeUnit.NANOSECONDS);
    }
}
