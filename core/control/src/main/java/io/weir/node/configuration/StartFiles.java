package io.weir.node.configuration;

import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The configuration files of all nodes. Thread-safe; never blocks. */
public final class StartFiles {
    private static final NodeCalls.Topic<Query, Reply> TOPIC =
            new NodeCalls.Topic<>("start-file", Query.class, Reply.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final NodeCalls calls;
    private volatile Optional<FileFollower> own = Optional.empty();

    record Query(Set<String> parts) {}

    /** @param file empty unless one of the parts has been in force from the node's file */
    record Reply(String file) {}

    public StartFiles(NodeCalls calls) {
        this.calls = calls;
        calls.serve(
                TOPIC,
                query -> CompletableFuture.completedFuture(new Reply(own().filter(file -> file.hasAny(query.parts()))
                        .map(StartFile::name)
                        .orElse(""))));
    }

    void setOwn(FileFollower follower) {
        own = Optional.of(follower);
    }

    /** Empty if this node has no {@code weir.node.document}. */
    Optional<StartFile> own() {
        return own.map(follower -> follower.file);
    }

    /** What {@code weir status} says about the file of this node. */
    Optional<String> warning() {
        return own.flatMap(FileFollower::warning);
    }

    /** The files that replace one of these parts when they are next applied, each with its node. Nodes that do not reply are left out. */
    CompletionStage<List<String>> having(Set<String> parts) {
        return calls.callAll(TOPIC, new Query(parts), TIMEOUT)
                .thenApply(replies -> replies.byNode().values().stream()
                        .map(Reply::file)
                        .filter(file -> !file.isEmpty())
                        .toList());
    }
}
