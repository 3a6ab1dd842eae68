package io.weir.node.state;

import io.weir.config.model.Endpoint;
import io.weir.config.model.Upstream;
import org.jspecify.annotations.Nullable;

/** An opaque handle to an endpoint's TLS setup, implemented by the data plane. Thread-safe. */
public interface BackendTls {
    /** Builds handles. May block; thread-safe. */
    interface Compiler {
        /**
         * Null when the upstream is spoken to in plain text.
         *
         * @throws StagingException when what its settings refer to cannot be used, with the reason
         */
        @Nullable
        BackendTls of(Upstream upstream, Endpoint endpoint);
    }
}
