package io.weir.node.balancing;

import io.weir.node.state.KeyReader;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.RequestHead;

/** Hashes of the two things besides the endpoint that can cause a request to fail. They differ between upstreams. */
public interface RequestSource {
    long pathHash();

    long clientHash();

    static long path(UpstreamPlan upstream, FilterContext request) {
        RequestHead head = request.head();
        return Rendezvous.hash(head.buffer(), head.pathStart(), head.pathEnd()) + upstream.id();
    }

    /** A client is an address, a consumer, and whatever binds its requests to an endpoint. */
    static long client(UpstreamPlan upstream, FilterContext request) {
        byte[] address = request.head().clientAddress();
        ConsumerPlan consumer = request.consumer();
        long hash = Rendezvous.hash(address, 0, address.length)
                + (consumer == null ? 0 : consumer.name().hashCode());
        KeyReader affinity = upstream.affinity();
        if (affinity != null) {
            byte[] array = affinity.array(request);
            long range = affinity.range(request, array);
            if (range != KeyReader.NONE) {
                hash = Rendezvous.rank(hash, Rendezvous.hash(array, KeyReader.start(range), KeyReader.end(range)));
            }
        }
        return hash + upstream.id();
    }
}
