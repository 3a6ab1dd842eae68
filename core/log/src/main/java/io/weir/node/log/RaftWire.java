package io.weir.node.log;

import io.microraft.MembershipChangeMode;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The library's messages and entries as records, for the network and the disk. */
final class RaftWire {
    static final RaftModelFactory MODELS = new DefaultRaftModelFactory();
    /** Frames name their {@link History} instead. */
    static final String GROUP_ID = "weir";

    private static final int MESSAGE_BYTES = 2 << 20;

    private RaftWire() {}

    enum Kind {
        APPEND,
        APPENDED,
        NOT_APPENDED,
        SNAPSHOT,
        WANT_CHUNK,
        PRE_VOTE,
        PRE_VOTED,
        VOTE,
        VOTED,
        CAMPAIGN
    }

    /** Has either a part or a change of the group. */
    record Entry(
            long index,
            int term,
            LogState.@Nullable Part part,
            @Nullable Group group) {
        static Entry of(LogEntry entry) {
            long index = entry.getIndex();
            return entry.getOperation() instanceof UpdateRaftGroupMembersOp op
                    ? new Entry(index, entry.getTerm(), null, Group.of(index, op.getMembers(), op.getVotingMembers()))
                    : new Entry(index, entry.getTerm(), (LogState.Part) entry.getOperation(), null);
        }

        /**
         * The library reads the node and the mode of a change only to end a node that applies its own removal. A newcomer that was
         * admitted twice passes that entry while it catches up, so no change is called a removal.
         */
        LogEntry model() {
            Object operation = group == null
                    ? Objects.requireNonNull(part)
                    : MODELS.createUpdateRaftGroupMembersOpBuilder()
                            .setMembers(List.copyOf(group.members()))
                            .setVotingMembers(List.copyOf(group.voters()))
                            .setEndpoint(group.voters().getFirst())
                            .setMode(MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER)
                            .build();
            return MODELS.createLogEntryBuilder()
                    .setIndex(index)
                    .setTerm(term)
                    .setOperation(operation)
                    .build();
        }
    }

    /** One piece of the snapshot at an index. */
    record Chunk(long index, int term, int number, int count, Group group, LogState.Piece piece) {
        static Chunk of(SnapshotChunk chunk) {
            return new Chunk(
                    chunk.getIndex(),
                    chunk.getTerm(),
                    chunk.getSnapshotChunkIndex(),
                    chunk.getSnapshotChunkCount(),
                    RaftWire.group(chunk.getGroupMembersView()),
                    (LogState.Piece) chunk.getOperation());
        }

        SnapshotChunk model() {
            return MODELS.createSnapshotChunkBuilder()
                    .setIndex(index)
                    .setTerm(term)
                    .setSnapshotChunkIndex(number)
                    .setSnapshotChunkCount(count)
                    .setGroupMembersView(view(group))
                    .setOperation(piece)
                    .build();
        }
    }

    /** A place in the log. Its meaning depends on the kind of the message. */
    record At(long index, int term) {
        static final At NONE = new At(0, 0);
    }

    /** What the leader numbers its requests by. */
    record Round(long query, long flow) {
        static final Round NONE = new Round(0, 0);
    }

    /** @param number the commit index, or a number of chunks, or 1 for yes */
    record Message(Kind kind, VoterId sender, int term, At at, long number, Round round, Load load) {
        boolean isLarge() {
            return !load.entries().isEmpty() || load.chunk() != null;
        }
    }

    record Load(
            List<Entry> entries,
            @Nullable Group group,
            @Nullable Chunk chunk) {
        static final Load NONE = new Load(List.of(), null, null);
    }

    static Group group(RaftGroupMembersView view) {
        return Group.of(view.getLogIndex(), view.getMembers(), view.getVotingMembers());
    }

    static RaftGroupMembersView view(Group group) {
        return MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(group.index())
                .setMembers(List.copyOf(group.members()))
                .setVotingMembers(List.copyOf(group.voters()))
                .build();
    }

    static Message of(RaftMessage model) {
        VoterId sender = (VoterId) model.getSender();
        int term = model.getTerm();
        return switch (model) {
            case AppendEntriesRequest it ->
                new Message(
                        Kind.APPEND,
                        sender,
                        term,
                        new At(it.getPreviousLogIndex(), it.getPreviousLogTerm()),
                        it.getCommitIndex(),
                        new Round(it.getQuerySequenceNumber(), it.getFlowControlSequenceNumber()),
                        new Load(first(it.getLogEntries()), null, null));
            case AppendEntriesSuccessResponse it ->
                new Message(
                        Kind.APPENDED,
                        sender,
                        term,
                        new At(it.getLastLogIndex(), 0),
                        0,
                        new Round(it.getQuerySequenceNumber(), it.getFlowControlSequenceNumber()),
                        Load.NONE);
            case AppendEntriesFailureResponse it ->
                new Message(
                        Kind.NOT_APPENDED,
                        sender,
                        term,
                        new At(it.getExpectedNextIndex(), 0),
                        0,
                        new Round(it.getQuerySequenceNumber(), it.getFlowControlSequenceNumber()),
                        Load.NONE);
            case InstallSnapshotRequest it -> {
                SnapshotChunk chunk = it.getSnapshotChunk();
                yield new Message(
                        Kind.SNAPSHOT,
                        sender,
                        term,
                        new At(it.getSnapshotIndex(), it.getSnapshotTerm()),
                        it.getTotalSnapshotChunkCount(),
                        new Round(it.getQuerySequenceNumber(), it.getFlowControlSequenceNumber()),
                        new Load(List.of(), group(it.getGroupMembersView()), chunk == null ? null : Chunk.of(chunk)));
            }
            case InstallSnapshotResponse it ->
                new Message(
                        Kind.WANT_CHUNK,
                        sender,
                        term,
                        new At(it.getSnapshotIndex(), 0),
                        it.getRequestedSnapshotChunkIndex(),
                        new Round(it.getQuerySequenceNumber(), it.getFlowControlSequenceNumber()),
                        Load.NONE);
            default -> ofElection(model);
        };
    }

    /** As many as fit in a message. The reply names the last one, and the leader goes on from there. */
    private static List<Entry> first(List<LogEntry> entries) {
        List<Entry> fitting = new ArrayList<>();
        for (int bytes = 0; fitting.size() < entries.size() && bytes < MESSAGE_BYTES; ) {
            Entry entry = Entry.of(entries.get(fitting.size()));
            fitting.add(entry);
            bytes += entry.part() == null ? 0 : entry.part().bytes().length;
        }
        return fitting;
    }

    private static Message ofElection(RaftMessage model) {
        return switch (model) {
            case PreVoteRequest it ->
                election(Kind.PRE_VOTE, it, new At(it.getLastLogIndex(), it.getLastLogTerm()), false);
            case PreVoteResponse it -> election(Kind.PRE_VOTED, it, At.NONE, it.isGranted());
            case VoteRequest it ->
                election(Kind.VOTE, it, new At(it.getLastLogIndex(), it.getLastLogTerm()), it.isSticky());
            case VoteResponse it -> election(Kind.VOTED, it, At.NONE, it.isGranted());
            default -> {
                TriggerLeaderElectionRequest it = (TriggerLeaderElectionRequest) model;
                yield election(Kind.CAMPAIGN, it, new At(it.getLastLogIndex(), it.getLastLogTerm()), false);
            }
        };
    }

    private static Message election(Kind kind, RaftMessage model, At at, boolean yes) {
        return new Message(kind, (VoterId) model.getSender(), model.getTerm(), at, yes ? 1 : 0, Round.NONE, Load.NONE);
    }

    static RaftMessage model(Message it) {
        VoterId sender = it.sender();
        At at = it.at();
        long query = it.round().query();
        long flow = it.round().flow();
        boolean yes = it.number() == 1;
        return switch (it.kind()) {
            case APPEND ->
                MODELS.createAppendEntriesRequestBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setPreviousLogIndex(at.index())
                        .setPreviousLogTerm(at.term())
                        .setCommitIndex(it.number())
                        .setLogEntries(
                                it.load().entries().stream().map(Entry::model).toList())
                        .setQuerySequenceNumber(query)
                        .setFlowControlSequenceNumber(flow)
                        .build();
            case APPENDED ->
                MODELS.createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setLastLogIndex(at.index())
                        .setQuerySequenceNumber(query)
                        .setFlowControlSequenceNumber(flow)
                        .build();
            case NOT_APPENDED ->
                MODELS.createAppendEntriesFailureResponseBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setExpectedNextIndex(at.index())
                        .setQuerySequenceNumber(query)
                        .setFlowControlSequenceNumber(flow)
                        .build();
            case SNAPSHOT -> snapshot(it);
            case WANT_CHUNK ->
                MODELS.createInstallSnapshotResponseBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setSnapshotIndex(at.index())
                        .setRequestedSnapshotChunkIndex((int) it.number())
                        .setQuerySequenceNumber(query)
                        .setFlowControlSequenceNumber(flow)
                        .build();
            case PRE_VOTE ->
                MODELS.createPreVoteRequestBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setLastLogIndex(at.index())
                        .setLastLogTerm(at.term())
                        .build();
            case PRE_VOTED ->
                MODELS.createPreVoteResponseBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setGranted(yes)
                        .build();
            case VOTE ->
                MODELS.createVoteRequestBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setLastLogIndex(at.index())
                        .setLastLogTerm(at.term())
                        .setSticky(yes)
                        .build();
            case VOTED ->
                MODELS.createVoteResponseBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setGranted(yes)
                        .build();
            case CAMPAIGN ->
                MODELS.createTriggerLeaderElectionRequestBuilder()
                        .setGroupId(GROUP_ID)
                        .setSender(sender)
                        .setTerm(it.term())
                        .setLastLogIndex(at.index())
                        .setLastLogTerm(at.term())
                        .build();
        };
    }

    /** Only a leader sends snapshots, so it is also the node to ask for their chunks. */
    private static RaftMessage snapshot(Message it) {
        Chunk chunk = it.load().chunk();
        return MODELS.createInstallSnapshotRequestBuilder()
                .setGroupId(GROUP_ID)
                .setSender(it.sender())
                .setTerm(it.term())
                .setSenderLeader(true)
                .setSnapshotIndex(it.at().index())
                .setSnapshotTerm(it.at().term())
                .setTotalSnapshotChunkCount((int) it.number())
                .setSnapshotChunk(chunk == null ? null : chunk.model())
                .setSnapshottedMembers(List.of(it.sender()))
                .setGroupMembersView(view(Objects.requireNonNull(it.load().group())))
                .setQuerySequenceNumber(it.round().query())
                .setFlowControlSequenceNumber(it.round().flow())
                .build();
    }
}
