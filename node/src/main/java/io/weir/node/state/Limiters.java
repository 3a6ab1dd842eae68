package io.weir.node.state;

import io.weir.config.model.Policy;

/** Provides limiters during snapshot compilation. A limit's state survives revisions that do not change it. */
public interface Limiters {
    Limiter of(Policy.RateLimit policy);
}
