package io.weir.node.sessions.former;

import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists this node's sessions, so that their owners find them after a restart. Keys may be credentials, so only
 * salted hashes are stored. Thread-safe.
 */
final class SessionFile {
    private static final Logger LOG = LoggerFactory.getLogger(SessionFile.class);
    private static final int FORMAT = 1;
    private static final int SALT_BYTES = 16;

    private final Path file;
    private final byte[] salt;
    private final Map<Mark, Remembered> before;

    /** The first 128 bits of the hash of a key and its upstream. */
    private record Mark(long high, long low) {}

    /** @param usedMillis wall-clock time */
    private record Remembered(String endpoint, long idleMillis, long usedMillis) {
        boolean isOver(long nowMillis) {
            return nowMillis - usedMillis > idleMillis;
        }
    }

    private SessionFile(Path file, byte[] salt, Map<Mark, Remembered> before) {
        this.file = file;
        this.salt = salt;
        this.before = before;
    }

    /** Loads the file. A damaged one is set aside, so its clients start new sessions unless other nodes have them. */
    static SessionFile open(Path file) {
        try {
            Optional<byte[]> content = sealed(file).read();
            if (content.isPresent()) {
                return decode(file, content.get());
            }
        } catch (DamagedException e) {
            Quarantine.beside(file)
                    .setAside(
                            file, e.getMessage() + "; learned sessions that no other node has may get other endpoints");
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be read ({}): clients with learned sessions may get other endpoints",
                    file,
                    e.toString());
        }
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return new SessionFile(file, salt, new ConcurrentHashMap<>());
    }

    private static SealedFile sealed(Path file) {
        return new SealedFile(
                file,
                bytes -> bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == FORMAT);
    }

    private static SessionFile decode(Path file, byte[] content) throws DamagedException {
        Map<Mark, Remembered> before = new ConcurrentHashMap<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(content))) {
            int format = in.readInt();
            byte[] salt = in.readNBytes(SALT_BYTES);
            for (int left = in.readInt(); left > 0; left--) {
                Mark mark = new Mark(in.readLong(), in.readLong());
                before.put(mark, new Remembered(in.readUTF(), in.readLong(), in.readLong()));
            }
            if (format != FORMAT || in.read() >= 0) {
                throw new IOException("unsupported format");
            }
            return new SessionFile(file, salt, before);
        } catch (IOException _) {
            throw new DamagedException(file + " is damaged");
        }
    }

    /** Returns whether the file is intact. Blocks. */
    static boolean verify(Path file, FileCheck check) throws IOException {
        return check.read(
                file,
                () -> decode(file, sealed(file).read().orElseThrow(() -> new NoSuchFileException(file.toString()))));
    }

    synchronized boolean verify(FileCheck check) throws IOException {
        return verify(file, check);
    }

    /** Null if the session is not known, or was idle for too long. */
    SessionCopies.@Nullable Copy find(SessionKey key, long nowMillis) {
        if (before.isEmpty()) {
            return null;
        }
        Remembered remembered = before.get(mark(key));
        return remembered == null || remembered.isOver(nowMillis)
                ? null
                : new SessionCopies.Copy(remembered.endpoint, nowMillis - remembered.usedMillis);
    }

    /** Writes {@code cache} plus the loaded sessions not used since startup. Blocks. */
    synchronized void save(SessionCache cache, long nowNanos, long nowMillis) {
        before.values().removeIf(remembered -> remembered.isOver(nowMillis));
        Map<Mark, Remembered> all = new HashMap<>(before);
        cache.forEach(
                nowNanos,
                (session, unusedMillis) -> all.put(
                        mark(new SessionKey(session.upstream(), session.key())),
                        new Remembered(session.endpoint(), session.idleMillis(), nowMillis - unusedMillis)));
        if (all.isEmpty() && Files.notExists(file)) {
            return;
        }
        try {
            sealed(file).write(encode(all));
        } catch (IOException e) {
            LOG.warn("{} cannot be written ({}): a restart may forget learned sessions", file, e.toString());
        }
    }

    private byte[] encode(Map<Mark, Remembered> all) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(FORMAT);
            out.write(salt);
            out.writeInt(all.size());
            for (Map.Entry<Mark, Remembered> entry : all.entrySet()) {
                out.writeLong(entry.getKey().high);
                out.writeLong(entry.getKey().low);
                out.writeUTF(entry.getValue().endpoint);
                out.writeLong(entry.getValue().idleMillis);
                out.writeLong(entry.getValue().usedMillis);
            }
        }
        return bytes.toByteArray();
    }

    private Mark mark(SessionKey key) {
        MessageDigest sha256 = Sha256.digest();
        sha256.update(salt);
        sha256.update(key.upstream().getBytes(StandardCharsets.UTF_8));
        sha256.update((byte) 0);
        ByteBuffer hash = ByteBuffer.wrap(sha256.digest(key.key().getBytes(StandardCharsets.UTF_8)));
        return new Mark(hash.getLong(), hash.getLong());
    }
}
