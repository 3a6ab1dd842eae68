package io.weir.node.certificates.acme;

import io.weir.node.certificates.decide.OrderState;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Vault;
import io.weir.node.secrets.Vault.RecordId;
import io.weir.node.support.NodeClock;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The order state of each certificate. Replicated, so that it survives restarts and any node can report it. */
final class OrderHistory {
    private static final String KIND = "acme-order";
    private static final int VERSION = 1;

    private final Vault vault;
    private final NodeClock clock;

    OrderHistory(Vault vault, NodeClock clock) {
        this.clock = clock;
        this.vault = vault;
    }

    private static RecordId id(String certificate) {
        return new RecordId(KIND, certificate);
    }

    /** Reads the local replica. Unreadable state is reset, since it is useful but not essential. */
    OrderState get(String certificate) {
        return vault.get(id(certificate)).map(OrderHistory::parse).orElse(OrderState.NEW);
    }

    /** Reads from a majority. Without one, nothing is ordered or recorded. Blocks. */
    OrderState fetch(String certificate) throws OrderFailure, InterruptedException {
        return OrderAttempt.await(clock, vault.fetchAgreed(id(certificate)))
                .map(OrderHistory::parse)
                .orElse(OrderState.NEW);
    }

    /** Blocks until a majority has stored the state. */
    void put(String certificate, OrderState course) throws OrderFailure, InterruptedException {
        OrderAttempt.await(clock, vault.put(id(certificate), bytes(course)));
    }

    CompletionStage<WriteQuorum> requestRenewal(String certificate) {
        return vault.put(id(certificate), bytes(get(certificate).renewalRequested()));
    }

    /** Names of the certificates that have order state. */
    Set<String> names() {
        return vault.names(KIND);
    }

    /** Does not wait. */
    void forget(String certificate) {
        vault.remove(id(certificate));
    }

    /** Writes without waiting, for use during shutdown. */
    void putAsync(String certificate, OrderState course) {
        vault.put(id(certificate), bytes(course));
    }

    static byte[] bytes(OrderState course) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeUTF(course.terms());
            out.writeUTF(course.heldTerms());
            out.writeInt(course.failures());
            out.writeLong(course.since().toEpochMilli());
            out.writeBoolean(course.ordering());
            out.writeLong(course.notBefore().toEpochMilli());
            out.writeUTF(course.problem());
            // Optional and last: earlier releases stop reading before it.
            if (course.suggested().isPresent()) {
                out.writeLong(course.suggested().get().toEpochMilli());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static OrderState parse(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return in.readByte() != VERSION
                    ? OrderState.NEW
                    : new OrderState(
                            in.readUTF(),
                            in.readUTF(),
                            in.readInt(),
                            Instant.ofEpochMilli(in.readLong()),
                            in.readBoolean(),
                            Instant.ofEpochMilli(in.readLong()),
                            in.readUTF(),
                            in.available() > 0 ? Optional.of(Instant.ofEpochMilli(in.readLong())) : Optional.empty());
        } catch (IOException _) {
            return OrderState.NEW;
        }
    }
}
