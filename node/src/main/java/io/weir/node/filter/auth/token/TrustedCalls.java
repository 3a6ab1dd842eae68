package io.weir.node.filter.auth.token;

import io.weir.node.state.HttpCalls;
import java.util.concurrent.CompletionStage;

/** An HTTP client that uses a policy's trusted CAs. Thread-safe, never blocks. */
public interface TrustedCalls {
    /** @param call its own trust settings are replaced */
    CompletionStage<HttpCalls.Reply> send(HttpCalls.Call call);
}
