package io.weir.node.configuration;

import io.weir.config.model.GatewayConfig;
import java.util.concurrent.CompletionStage;

/** Prepares a revision on this node without any effect on traffic: compiles it, binds new listeners. Thread-safe. */
public interface Stager {
    /**
     * Fails with a {@link StagingException} that gives the cause.
     *
     * @param decided the revision is already live in the cluster, so rejecting it would only exclude this node;
     *     tolerate problems such as a certificate that has since expired
     */
    CompletionStage<Staged> stage(long revision, String documentHash, GatewayConfig document, boolean decided);

    /** A revision that can go live at once. Exactly one of the two is called. */
    interface Staged {
        /** Traffic uses it from now on. Does not fail. */
        void activate();

        /** Releases the bound sockets. */
        void discard();
    }
}
