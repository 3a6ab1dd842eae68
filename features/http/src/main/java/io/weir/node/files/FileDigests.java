package io.weir.node.files;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.support.Daemons;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The digests for entity tags. They depend only on the content, so they are the same on all nodes. Blocks; thread-safe. */
final class FileDigests {
    /** A request waits while a file of up to this size is read. It gets 503 after 5 s, so a slow disk must manage this. */
    static final long MAX_AWAITED = 4 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(FileDigests.class);
    private static final int DIGEST_BYTES = 12;
    private static final int MAX_QUEUED = 100;
    private static final String PENDING = "";

    /** By {@link RootFolder.Entry#version}. */
    private static final Cache<String, String> KNOWN =
            Caffeine.newBuilder().maximumSize(10_000).build();

    /** One thread, so that large files leave most of the disk to the clients. */
    private static final ThreadPoolExecutor BACKGROUND = new ThreadPoolExecutor(
            0, 1, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_QUEUED), Daemons.named("weir-file-digests"));

    private FileDigests() {}

    static String of(byte[] content) {
        return text(Sha256.digest().digest(content));
    }

    /** Empty for a large file that is still being read. */
    static String of(RootFolder folder, RootFolder.Entry file) throws IOException {
        String version = file.version();
        if (file.attributes().size() <= MAX_AWAITED) {
            try {
                return KNOWN.get(version, _ -> read(folder, file));
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        String known = KNOWN.asMap().putIfAbsent(version, PENDING);
        if (known == null) {
            try {
                BACKGROUND.execute(() -> readLater(folder, file, version));
            } catch (RejectedExecutionException full) {
                KNOWN.invalidate(version);
            }
        }
        return known == null ? PENDING : known;
    }

    private static void readLater(RootFolder folder, RootFolder.Entry file, String version) {
        try {
            KNOWN.put(version, read(folder, file));
        } catch (UncheckedIOException e) {
            KNOWN.invalidate(version);
            LOG.debug("{} cannot be read", file.path(), e);
        }
    }

    private static String read(RootFolder folder, RootFolder.Entry file) {
        MessageDigest digest = Sha256.digest();
        ByteBuffer part = ByteBuffer.allocate(128 * 1024);
        try (SeekableByteChannel channel = folder.open(file)) {
            while (channel.read(part.clear()) >= 0) {
                digest.update(part.flip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text(digest.digest());
    }

    private static String text(byte[] digest) {
        return HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
    }
}
