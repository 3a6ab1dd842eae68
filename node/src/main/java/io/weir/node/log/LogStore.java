package io.weir.node.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's identity and its copy of the log, from one admission to the next. Confined to one loop. */
final class LogStore {
    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    private final String name;
    private final LogDisk disk;
    private final Random random;
    private final Function<LogFile, Voter> voters;
    private @Nullable LogFile file;
    private @Nullable Voter voter;
    private VoterId self;
    private History history = History.NONE;
    private String failure = "";
    private long storedAtFailure;

    private interface Opening {
        LogFile open() throws IOException;
    }

    LogStore(String name, LogDisk disk, Random random, Function<LogFile, Voter> voters) throws IOException {
        this.name = name;
        this.disk = disk;
        this.random = random;
        this.voters = voters;
        self = new VoterId(randomId(), name);
        disk.tables().open();
        file = LogFile.open(disk).orElse(null);
        if (file != null) {
            self = file.identity().self();
            history = file.identity().history();
        }
    }

    private String randomId() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    String id() {
        return self.id();
    }

    History history() {
        return history;
    }

    long stored() {
        return file == null ? 0 : file.stored();
    }

    /** The latest one on this node, final or not. */
    Group group() {
        return file == null ? Group.NONE : file.group();
    }

    /**
     * Whether a leader's final group is not older than the one on this node. It may have a lower index: an entry that a final entry
     * of a later term precedes can never become final.
     *
     * @param term of that leader's last final entry
     */
    boolean isReplacedBy(Group leaders, int term) {
        long own = group().index();
        return leaders.index() >= own || file != null && term > file.termAt(own);
    }

    /** Empty before the admission, and while the disk has failed. */
    Optional<Voter> voter() {
        return Optional.ofNullable(voter);
    }

    /** Empty again once an entry has been stored. */
    String failure() {
        if (!failure.isEmpty() && stored() > storedAtFailure) {
            LOG.info("{} can be written again", disk);
            failure = "";
        }
        return failure;
    }

    void run() {
        if (file != null && !file.identity().contact().members().isEmpty()) {
            voter = voters.apply(file);
        }
    }

    void found(List<Change> entries) {
        History founded = new History(randomId(), 0);
        use(() -> LogFile.found(disk, founded, self, LogState.founding(entries)));
    }

    /** The clock lets the later of two such clusters win. */
    void formAlone(long nowMillis) {
        LogFile own = file;
        if (own == null || own.stored() == 0 || group().members().equals(List.of(self))) {
            return;
        }
        LOG.warn(
                "this node forms the cluster without {}. Changes, revocations and counts that only they have stored are missing",
                group().voters().stream()
                        .filter(other -> !other.equals(self))
                        .map(VoterId::name)
                        .collect(Collectors.joining(", ")));
        History next = new History(history.cluster(), Math.max(history.epoch() + 1, nowMillis));
        VoterId fresh = new VoterId(randomId(), name);
        use(() -> LogFile.found(disk, next, fresh, own.replayAll().founding()));
    }

    boolean awaitsAdmission(History leaders) {
        return group().members().isEmpty() && (!history.exists() || history.equals(leaders));
    }

    void admit(History leaders, VoterId leader) {
        use(() -> LogFile.create(disk, new LogFile.Identity(leaders, self, Group.of(0, leader))));
    }

    /** Becomes a newcomer. It keeps the history, so that it never founds another cluster. */
    void startOver(History next) {
        file = null;
        history = next;
        self = new VoterId(randomId(), name);
        storedAtFailure = 0;
        use(() -> LogFile.create(disk, new LogFile.Identity(next, self, Group.NONE)));
    }

    void keepCopy() {
        try {
            disk.keepCopy();
        } catch (IOException e) {
            LOG.warn("no copy of {} could be kept: {}", disk, e.getMessage());
        }
    }

    void failed(String reason) {
        stop();
        if (failure().isEmpty()) {
            LOG.error("{} cannot be written: {}. This node does not vote until it can", disk, reason);
        }
        failure = reason;
        storedAtFailure = stored();
    }

    /** Starts again from what is on disk. Returns whether that has to be repeated. */
    boolean reopen() {
        if (voter == null && !group().members().isEmpty()) {
            use(() -> LogFile.open(disk).orElseThrow(() -> new IOException("the file is gone")));
        }
        return voter == null && !group().members().isEmpty();
    }

    private void use(Opening opening) {
        stop();
        try {
            LogFile opened = opening.open();
            file = opened;
            self = opened.identity().self();
            history = opened.identity().history();
            run();
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()));
        }
    }

    void stop() {
        voter().ifPresent(Voter::close);
        voter = null;
    }
}
