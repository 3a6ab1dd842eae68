package io.weir.node.secrets;

import io.weir.config.model.SecretRef;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.state.Secrets;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The values of {@code secret:NAME}. Each is a record of the vault: a line with its time and author, and then the value. Thread-safe. */
public final class NamedSecrets implements Secrets {
    /** Leaves room for the first line. */
    public static final int MAX_VALUE_BYTES = Vault.MAX_BYTES - 1024;
    /** In the message for a name without a value. */
    public static final String NOT_SET = " is not set in this cluster";

    private static final String KIND = "named-secret";
    private static final int MAX_AUTHOR = 200;

    private final Vault vault;
    private final ScopedValue<Map<String, byte[]>> onTrial = ScopedValue.newInstance();

    /** When and by whom a value was set. */
    public record Origin(Instant at, String by) {}

    public NamedSecrets(Vault vault) {
        this.vault = vault;
    }

    private static Vault.RecordId id(String name) {
        return new Vault.RecordId(KIND, name);
    }

    /** Whether this node can encrypt a value. */
    public boolean isAvailable() {
        return vault.isAvailable();
    }

    public Set<String> names() {
        return vault.names(KIND);
    }

    /** The listener gets the name of each secret that is set or deleted. It must not block. */
    public void onChange(Consumer<String> listener) {
        vault.onChange(id -> {
            if (id.kind().equals(KIND)) {
                listener.accept(id.name());
            }
        });
    }

    @Override
    public byte[] read(SecretRef ref) throws IOException {
        byte[] tried = onTrial.orElse(Map.of()).get(ref.name());
        if (tried != null) {
            return tried.clone();
        }
        byte[] record = vault.get(id(ref.name()))
                .orElseThrow(() -> new IOException(ref
                        + (vault.isUnreadable(id(ref.name()))
                                ? " cannot be decrypted on this node; weir.cluster.secret-file must be the same on all nodes"
                                : NOT_SET + " (expected weir secret set " + ref.name() + ")")));
        return Arrays.copyOfRange(record, firstLine(record).length() + 1, record.length);
    }

    /** Empty if this node cannot decrypt it. */
    public Optional<Origin> origin(String name) {
        return vault.get(id(name))
                .map(record -> firstLine(record).split(" ", 2))
                .map(fields -> new Origin(
                        Instant.ofEpochMilli(Long.parseLong(fields[0])),
                        URLDecoder.decode(fields[1], StandardCharsets.UTF_8)));
    }

    private static String firstLine(byte[] record) {
        int end = 0;
        while (record[end] != '\n') {
            end++;
        }
        return new String(record, 0, end, StandardCharsets.US_ASCII);
    }

    /** During {@code work}, this thread reads another value for the name. */
    public void tryValue(String name, byte[] value, Runnable work) {
        ScopedValue.where(onTrial, Map.of(name, value)).run(work);
    }

    /** See {@link Vault#put}. */
    public CompletionStage<WriteQuorum> set(String name, byte[] value, Origin origin) {
        String author = URLEncoder.encode(origin.by, StandardCharsets.UTF_8);
        byte[] line = (origin.at.toEpochMilli() + " " + (author.length() > MAX_AUTHOR ? "" : author) + "\n")
                .getBytes(StandardCharsets.US_ASCII);
        return vault.put(
                id(name),
                ByteBuffer.allocate(line.length + value.length)
                        .put(line)
                        .put(value)
                        .array());
    }

    public CompletionStage<WriteQuorum> delete(String name) {
        return vault.remove(id(name));
    }
}
