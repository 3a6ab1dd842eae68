package io.weir.node.state;

import io.weir.config.model.Consumer;
import io.weir.protocol.http.HeaderName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the proxy needs to know of a revision's authentication.
 *
 * @param identityHeaders by the names of a route's policies: the headers in which its backends get the identity
 * @param configured the consumer with a name, or the holder of a listed API key. Routes keep this, so it must not refer to the compilation
 */
public record Callers(
        Function<List<String>, HeaderName[]> identityHeaders, Function<String, Optional<Consumer>> configured) {
    public static final Callers NONE = new Callers(_ -> new HeaderName[0], _ -> Optional.empty());
}
