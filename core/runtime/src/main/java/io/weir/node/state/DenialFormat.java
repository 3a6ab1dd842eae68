package io.weir.node.state;

import io.weir.protocol.http.Problem;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Attached to a request whose client expects the gateway's own errors in the form of its protocol. */
public interface DenialFormat {
    /** The values of {@code WWW-Authenticate} to send in place of these. */
    Collection<String> challenges(Collection<String> usual);

    /** Null for the usual response. */
    @Nullable
    Response response(Problem problem);

    record Response(int status, String contentType, byte[] body) {}
}
