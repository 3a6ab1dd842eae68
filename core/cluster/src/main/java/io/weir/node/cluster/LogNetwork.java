package io.weir.node.cluster;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.internals.pekko.OutboundStreams;
import io.weir.node.log.Frame;
import io.weir.node.log.Network;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the frames of the log over the connections of the actor system, also to nodes that are no members. Thread-safe. */
final class LogNetwork implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(LogNetwork.class);
    private static final String WIRE = "weir-log";
    private static final int PART_BYTES = 200 * 1024;
    /** The id of the frame, its length, and the offset of this part. */
    private static final int HEADER_BYTES = 16;

    private final ActorSystem<?> system;
    private final String self;
    private final Consumer<Frame> receiver;
    private final Cache<Long, ByteArrayOutputStream> unfinished = Caffeine.newBuilder()
            .expireAfterAccess(Duration.ofSeconds(20))
            .executor(Runnable::run)
            .build();

    /** @param receiver any thread; must not block */
    LogNetwork(ActorSystem<?> system, Consumer<Frame> receiver) {
        this.system = system;
        this.self = system.address().toString();
        this.receiver = receiver;
        system.systemActorOf(
                Behaviors.receiveMessage((byte[] part) -> {
                    onPart(part);
                    return Behaviors.same();
                }),
                WIRE,
                SystemActors.membershipDispatcher(system));
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public void send(String address, Frame frame) {
        if (address.equals(self)) {
            receiver.accept(frame);
            return;
        }
        byte[] bytes = FrameCompression.gains(frame) && takesCompressed(address)
                ? FrameCompression.compress(frame)
                : Frame.encode(frame);
        long id = ThreadLocalRandom.current().nextLong();
        String path = address + "/system/" + WIRE;
        for (int offset = 0; offset < bytes.length; offset += PART_BYTES) {
            int length = Math.min(PART_BYTES, bytes.length - offset);
            byte[] part = ByteBuffer.allocate(HEADER_BYTES + length)
                    .putLong(id)
                    .putInt(bytes.length)
                    .putInt(offset)
                    .put(bytes, offset, length)
                    .array();
            if (frame instanceof Frame.Hello) {
                // Only a selection passes the quarantine of a removed member's address, and reaches its successor.
                Adapter.toClassic(system).actorSelection(path).tell(part, null);
            } else if (frame instanceof Frame.Await || frame instanceof Frame.Applied) {
                // Confirmations go between any two members. The voters must see which links they have.
                GuestRelay.tell(system, SystemActors.at(system, path), part);
            } else {
                SystemActors.at(system, path).tell(part);
            }
        }
    }

    /** A seed that is an edge node replies to no greeting, although its connections work. */
    @Override
    public void reconnect(String address) {
        Members members = Members.of(system);
        Address node = AddressFromURIString.parse(address);
        if (members.edges().stream().noneMatch(edge -> edge.address().equals(node) && members.isReachable(edge))) {
            OutboundStreams.abort(system, node);
        }
    }

    /** Only a reachable member of another region does. */
    private boolean takesCompressed(String address) {
        Members members = Members.of(system);
        return members.hasRegions()
                && members.reachable().stream()
                        .anyMatch(member -> !members.isNear(member)
                                && member.address().toString().equals(address));
    }

    private void onPart(byte[] part) {
        try {
            ByteBuffer header = ByteBuffer.wrap(part);
            long id = header.getLong();
            int length = header.getInt();
            int offset = header.getInt();
            ByteArrayOutputStream frame = offset == 0
                    ? new ByteArrayOutputStream()
                    : unfinished.asMap().remove(id);
            if (frame == null || frame.size() != offset) {
                return; // a part was lost
            }
            frame.write(part, HEADER_BYTES, part.length - HEADER_BYTES);
            if (frame.size() < length) {
                unfinished.put(id, frame);
            } else {
                receiver.accept(FrameCompression.decode(frame.toByteArray()));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("a message of the log cannot be read", e);
        }
    }
}
