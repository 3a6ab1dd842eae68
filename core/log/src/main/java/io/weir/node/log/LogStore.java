package io.weir.node.log;

import io.weir.node.support.DamagedException;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    private static final String FETCHES = "; the node fetches the state from the others, and does not vote until then";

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

    /** Why it has given up its former log, until it votes again. */
    private String repairing = "";

    /** Damage that has been found while it ran, and has not been set aside. */
    private String damage = "";

    private interface Opening {
        LogFile open() throws IOException;
    }

    /**
     * @param cluster the one in which this node remembers other core nodes; empty if there is none
     * @throws DamagedException with the remedy, if no other node has the data
     */
    LogStore(String name, String cluster, LogDisk disk, Random random, Function<LogFile, Voter> voters)
            throws IOException {
        this.name = name;
        this.disk = disk;
        this.random = random;
        this.voters = voters;
        self = new VoterId(randomId(), name);
        disk.tables().open();
        try {
            file = LogFile.open(disk).orElse(null);
            disk.tables().setDamagedAside();
        } catch (DamagedException e) {
            file = replaceDamaged(String.valueOf(e.getMessage()), cluster);
        }
        if (file != null) {
            self = file.identity().self();
            history = file.identity().history();
            repairing = file.identity().damage();
        }
    }

    /** With another id, it has cast no vote and acknowledged nothing. Its former self stays a voter until a majority replaces it. */
    private LogFile replaceDamaged(String reason, String cluster) throws IOException {
        LogFile remains = LogFile.salvage(disk, _ -> {});
        History known =
                remains.identity().history().exists() ? remains.identity().history() : new History(cluster, 0);
        if (!remains.hadOtherVoters(!cluster.isEmpty())) {
            throw new DamagedException(reason + ". " + disk.remedy());
        }
        disk.setAside(reason + FETCHES, true);
        return LogFile.create(disk, new LogFile.Identity(known, self, Group.NONE, reason));
    }

    /** Why this node is no voter; empty if it is one, or has had no damage. */
    String repairing() {
        if (!repairing.isEmpty() && group().votes(self.id())) {
            repairing = "";
        }
        return repairing;
    }

    /** Empty if there is none that still has to be set aside. */
    String damage() {
        return damage.isEmpty() ? disk.tables().damage().orElse("") : damage;
    }

    /** Sets the log and its tables aside, and becomes a newcomer. Returns whether that has succeeded. */
    boolean repair(String reason) {
        stop();
        try {
            disk.setAside(reason + FETCHES, true);
        } catch (IOException e) {
            damage = reason;
            failed("its damaged files cannot be set aside: " + e.getMessage());
            return false;
        }
        damage = "";
        repairing = reason;
        startOver(history);
        return true;
    }

    /** See {@link LogFile#verify}. */
    Optional<String> verify() throws IOException {
        if (voter == null && !damage.isEmpty()) {
            return Optional.of(damage);
        }
        if (voter == null && !failure.isEmpty()) {
            throw new IOException(disk + " cannot be used: " + failure);
        }
        return file == null || voter == null ? Optional.empty() : file.verify();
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

    boolean isIntactVoter() {
        return group().votes(id()) && stored() > 0 && damage().isEmpty();
    }

    /** The result of all entries, final or not. Empty unless this node votes, and its files are intact. */
    Optional<LogState> replayIntact() {
        try {
            return Optional.ofNullable(file).filter(_ -> isIntactVoter()).map(LogFile::replayAll);
        } catch (UncheckedIOException _) {
            return Optional.empty(); // the table reports its damage
        }
    }

    boolean awaitsAdmission(History leaders) {
        return group().members().isEmpty() && (!history.exists() || history.equals(leaders));
    }

    void admit(History leaders, VoterId leader) {
        use(() -> LogFile.create(disk, new LogFile.Identity(leaders, self, Group.of(0, leader), repairing)));
    }

    /** Becomes a newcomer. It keeps the history, so that it never founds another cluster. */
    void startOver(History next) {
        file = null;
        history = next;
        self = new VoterId(randomId(), name);
        storedAtFailure = 0;
        use(() -> LogFile.create(disk, new LogFile.Identity(next, self, Group.NONE, repairing)));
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
            damage = "";
            file = opened;
            self = opened.identity().self();
            history = opened.identity().history();
            run();
        } catch (IOException e) {
            damage = e instanceof DamagedException ? String.valueOf(e.getMessage()) : damage;
            failed(String.valueOf(e.getMessage()));
        }
    }

    void stop() {
        voter().ifPresent(Voter::close);
        voter = null;
    }
}
