package io.weir.node.log;

import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the state of the voters. An entry of the log asks for it, so all of them compute their digest at the same index, and tell each
 * other in a greeting. Confined to one loop.
 */
final class Digests {
    private static final Logger LOG = LoggerFactory.getLogger(Digests.class);

    private final Loop loop;
    private final Executor reader;
    private final Runnable onComputed;
    private final Map<String, Digest> others = new HashMap<>();

    /** Confined to the reader. */
    private final Map<LayeredTable, FixedState.Known> known = new HashMap<>();

    private @Nullable Digest own;
    private @Nullable Job waiting;
    private boolean busy;

    /** @param request the text of the entry that has asked for it */
    record Digest(History history, long index, String request, long value) {
        boolean isComparableTo(Digest other) {
            return history.equals(other.history) && index == other.index;
        }
    }

    private record Job(String voter, History history, String request, FixedState state) {}

    private String voter = "";

    Digests(Loop loop, Executor reader, Runnable onComputed) {
        this.loop = loop;
        this.reader = reader;
        this.onComputed = onComputed;
    }

    /** Of the requests that come while it is busy, only the last state is read. It also serves an earlier thorough request. */
    void compute(String self, History history, String request, FixedState state) {
        String served = request;
        if (waiting != null) {
            waiting.state.close();
            served = Housekeeping.isThorough(waiting.request) && !Housekeeping.isThorough(request)
                    ? waiting.request
                    : request;
        }
        voter = self;
        waiting = new Job(self, history, served, state);
        startNext();
    }

    private void startNext() {
        Job job = waiting;
        if (busy || job == null) {
            return;
        }
        waiting = null;
        busy = true;
        reader.execute(() -> {
            Optional<Digest> result = digest(job);
            loop.execute(() -> {
                busy = false;
                if (result.isPresent() && job.voter.equals(voter)) {
                    own = result.get();
                    onComputed.run();
                }
                startNext();
            });
        });
    }

    private Optional<Digest> digest(Job job) {
        try (FixedState state = job.state) {
            if (Housekeeping.isThorough(job.request)) {
                known.clear();
            }
            return Optional.of(new Digest(job.history, state.index(), job.request, state.digest(known)));
        } catch (UncheckedIOException e) {
            LOG.debug("the digest of the state cannot be computed", e); // damage is reported by the table
            return Optional.empty();
        }
    }

    /** This node has given up its state. */
    void forgetOwn() {
        own = null;
        voter = "";
    }

    @Nullable
    Digest own() {
        return own;
    }

    /** Returns whether it is new. */
    boolean heard(String id, Digest digest) {
        Digest before = others.get(id);
        boolean late = before != null && before.history.equals(digest.history) && before.index > digest.index;
        return !late && !digest.equals(others.put(id, digest));
    }

    LogStatus.Comparison compare(Group group, Function<VoterId, String> names) {
        others.keySet().removeIf(id -> !group.has(id));
        Digest mine = own;
        if (mine == null) {
            return LogStatus.Comparison.NONE;
        }
        Map<Long, List<String>> byValue = group.voters().stream()
                .filter(one -> others.containsKey(one.id()) && mine.isComparableTo(others.getOrDefault(one.id(), mine)))
                .collect(Collectors.groupingBy(
                        one -> others.getOrDefault(one.id(), mine).value,
                        HashMap::new,
                        Collectors.mapping(names, Collectors.toList())));
        List<String> equal = byValue.getOrDefault(mine.value, List.of());
        byValue.remove(mine.value);
        return new LogStatus.Comparison(
                mine.index,
                mine.request,
                equal,
                byValue.values().stream().flatMap(List::stream).sorted().toList(),
                byValue.values().stream().anyMatch(alike -> group.isMajority(alike.size())),
                group.isMajority(equal.size() + 1));
    }
}
