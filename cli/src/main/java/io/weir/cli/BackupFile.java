package io.weir.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Lines of text in a file, compressed with gzip and encrypted with a passphrase.
 *
 * <p>The header is {@code weir-backup}, the version, the iterations of PBKDF2-HMAC-SHA-256 and its salt. Chunks of AES-256-GCM follow,
 * so that no file has to fit in memory. Each chunk authenticates the header. Its nonce is its number and whether it is the last one,
 * which reveals reordering and truncation (STREAM; Hoang, Reyhanitabar, Rogaway and Vizár, 2015). Only the last chunk is not full.
 */
public final class BackupFile {
    public static final int MIN_PASSPHRASE = 12;

    /** A client that encrypts the backup requests a generated cluster secret with it. */
    public static final String INCLUDE_SECRET = "Weir-Include-Secret";

    /** As in OWASP's Password Storage Cheat Sheet. */
    static final int ITERATIONS = 600_000;

    static final int CHUNK_BYTES = 64 * 1024;
    static final int TAG_BYTES = 16;

    private static final byte[] MAGIC = "weir-backup".getBytes(US_ASCII);
    private static final byte VERSION = 1;
    private static final int SALT_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int KEY_BITS = 256;
    /** Bounds the time that a damaged header can cost. */
    private static final int MAX_ITERATIONS = 10_000_000;

    static final int HEADER_BYTES = MAGIC.length + 1 + Integer.BYTES + SALT_BYTES;

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path path;
    private final byte[] header;
    private final SecretKey key;

    private BackupFile(Path path, byte[] header, String passphrase) {
        this.path = path;
        this.header = header;
        int iterations = ByteBuffer.wrap(header).getInt(MAGIC.length + 1);
        if (iterations < 1 || iterations > MAX_ITERATIONS) {
            throw damaged();
        }
        PBEKeySpec derivation = new PBEKeySpec(
                Normalizer.normalize(passphrase, Normalizer.Form.NFC).toCharArray(),
                Arrays.copyOfRange(header, HEADER_BYTES - SALT_BYTES, HEADER_BYTES),
                iterations,
                KEY_BITS);
        try {
            SecretKey derived =
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(derivation);
            key = new SecretKeySpec(derived.getEncoded(), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks PBKDF2", e);
        }
    }

    /**
     * Creates a file that only its owner can read. It appears when it is complete and on the disk, and replaces no other.
     *
     * @param content passes each line to its argument
     */
    static void write(Path path, String passphrase, int iterations, Consumer<Consumer<String>> content) {
        try {
            Path folder = path.toAbsolutePath().resolveSibling(".");
            Path temporary = Files.createTempFile(folder, ".weir-backup", ".new", OWNER_ONLY);
            temporary.toFile().deleteOnExit(); // also after Ctrl-C
            try {
                new BackupFile(temporary, newHeader(iterations), passphrase).write(content);
                Files.move(temporary, path);
            } finally {
                Files.deleteIfExists(temporary);
            }
            try (FileChannel names = FileChannel.open(folder)) {
                names.force(true);
            }
        } catch (IOException e) {
            throw new CliException("cannot write " + path, e);
        }
    }

    /**
     * For a node: creates a file that only its owner can read, and reads it again. The caller deletes it after a failure.
     *
     * @param lines empty after the last one
     */
    public static void createVerified(Path path, String passphrase, Supplier<Optional<String>> lines)
            throws IOException {
        BackupFile file = new BackupFile(Files.createFile(path, OWNER_ONLY), newHeader(ITERATIONS), passphrase);
        file.write(out ->
                Stream.generate(lines).takeWhile(Optional::isPresent).forEachOrdered(line -> line.ifPresent(out)));
        try {
            file.read(_ -> {});
        } catch (CliException e) {
            throw new IOException(path + " differs from what was written", e);
        }
    }

    private static byte[] newHeader(int iterations) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return ByteBuffer.allocate(HEADER_BYTES)
                .put(MAGIC)
                .put(VERSION)
                .putInt(iterations)
                .put(salt)
                .array();
    }

    private void write(Consumer<Consumer<String>> content) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            OutputStream file = Channels.newOutputStream(channel);
            file.write(header);
            try (OutputStream out = new GZIPOutputStream(new Encrypting(file), CHUNK_BYTES)) {
                content.accept(line -> {
                    try {
                        out.write((line + "\n").getBytes(UTF_8));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            channel.force(true);
        }
    }

    /** Derives the key from the first passphrase that fits. If none does, {@link #read} fails. */
    static BackupFile open(Path path, List<String> passphrases) {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new CliException(path + " is not a regular file. A backup is read several times, so save it as one");
        }
        try (InputStream file = Files.newInputStream(path)) {
            byte[] header = file.readNBytes(HEADER_BYTES);
            if (header.length < HEADER_BYTES || !Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
                throw new CliException(path + " is not a backup of Weir");
            }
            if (header[MAGIC.length] != VERSION) {
                throw new CliException(path + " has format " + Byte.toUnsignedInt(header[MAGIC.length])
                        + ", and this release reads format " + VERSION + "; use the release that wrote it");
            }
            byte[] first = file.readNBytes(CHUNK_BYTES + TAG_BYTES);
            BackupFile backup = new BackupFile(path, header, passphrases.getFirst());
            for (int i = 1; i < passphrases.size() && !backup.decrypts(first); i++) {
                backup = new BackupFile(path, header, passphrases.get(i));
            }
            return backup;
        } catch (IOException e) {
            throw new CliException("cannot read " + path, e);
        }
    }

    private boolean decrypts(byte[] firstChunk) throws IOException {
        try {
            new Decrypting(new ByteArrayInputStream(firstChunk)).fill();
            return true;
        } catch (CliException wrongOrDamaged) {
            return false;
        }
    }

    /** The reader gets only authentic data, but the file is known to be complete only when this returns. */
    void read(Consumer<String> reader) {
        try (InputStream file = Files.newInputStream(path)) {
            file.skipNBytes(HEADER_BYTES);
            InputStream plain = new Decrypting(file);
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(new GZIPInputStream(plain, CHUNK_BYTES), UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    reader.accept(line);
                }
                // gzip may end before an empty last chunk.
                plain.transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException e) {
            throw new CliException("cannot read " + path, e);
        }
    }

    private byte[] crypt(int mode, long number, boolean last, byte[] chunk, int length) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putLong(number)
                .putInt(last ? 1 : 0)
                .array();
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
            cipher.updateAAD(header);
            return cipher.doFinal(chunk, 0, length);
        } catch (AEADBadTagException _) {
            throw number == 0 ? new CliException("the passphrase is wrong, or " + path + " is damaged") : damaged();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks AES-GCM", e);
        }
    }

    private CliException damaged() {
        return new CliException(path + " is damaged");
    }

    private final class Encrypting extends OutputStream {
        private final OutputStream file;
        private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        private long number;

        Encrypting(OutputStream file) {
            this.file = file;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int part = Math.min(length - done, chunk.remaining());
                chunk.put(bytes, offset + done, part);
                done += part;
                if (!chunk.hasRemaining()) {
                    seal(false);
                }
            }
        }

        private void seal(boolean last) throws IOException {
            file.write(crypt(Cipher.ENCRYPT_MODE, number++, last, chunk.array(), chunk.position()));
            chunk.clear();
        }

        /** Leaves the file open. */
        @Override
        public void close() throws IOException {
            seal(true);
        }
    }

    private final class Decrypting extends InputStream {
        private final InputStream file;
        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private long number;
        private boolean last;

        Decrypting(InputStream file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(chunk.get()) : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (!fill()) {
                return -1;
            }
            int part = Math.min(length, chunk.remaining());
            chunk.get(bytes, offset, part);
            return part;
        }

        private boolean fill() throws IOException {
            if (!chunk.hasRemaining() && !last) {
                byte[] sealed = file.readNBytes(CHUNK_BYTES + TAG_BYTES);
                if (sealed.length < TAG_BYTES) {
                    throw damaged();
                }
                last = sealed.length < CHUNK_BYTES + TAG_BYTES;
                chunk = ByteBuffer.wrap(crypt(Cipher.DECRYPT_MODE, number++, last, sealed, sealed.length));
            }
            return chunk.hasRemaining();
        }
    }
}
