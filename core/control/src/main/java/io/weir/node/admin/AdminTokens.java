package io.weir.node.admin;

import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The tokens of the admin API, the same on all nodes. Thread-safe, never blocks. */
public interface AdminTokens {
    /** The id prefix of the nodes' file tokens, followed by the node name. */
    String NODE_ID = "node-";

    /** The holder name of a node's file token. */
    String NODE_HOLDER = "admin";

    /**
     * Creates a token. Completes when every member has it, or after a second.
     *
     * @param by the creator
     * @param part the part of the configuration that it is limited to; empty for none
     */
    CompletionStage<Issued> create(String name, AdminRole role, Optional<Instant> expires, String by, String part);

    /** Revokes a token. Nodes in {@link ReplicationResult#applied} already reject it. */
    CompletionStage<ReplicationResult> revoke(String id);

    /** The token with this secret, if valid at {@code now}. Compares in constant time. */
    Optional<Token> find(String secret, Instant now);

    /** The expired token with this secret, which grants no access. */
    Optional<Token> expired(String secret, Instant now);

    /** All tokens, including expired ones not yet deleted. */
    List<Token> list();

    /** Whether this node has everything that a majority of the members has. */
    boolean caughtUp();

    /**
     * @param name shown to operators and recorded in the history and audit log
     * @param by the creator; the node, for a file token
     * @param lastUsed accurate to a few minutes; empty if never used
     */
    record Token(
            String id,
            String name,
            AdminRole role,
            Instant created,
            Optional<Instant> expires,
            String by,
            Optional<Instant> lastUsed,
            String part) {}

    /** @param secret returned only once */
    record Issued(Token token, String secret, ReplicationResult spread) {
        @Override
        public String toString() {
            return "Issued[" + token + "]";
        }
    }
}
