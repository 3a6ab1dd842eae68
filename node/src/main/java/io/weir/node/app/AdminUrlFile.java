package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code admin-url-NAME} beside the token, by which the CLI finds this node. It has two lines: the URL, and the file of the
 * certificate, if any. A lock shows that the node still runs, so nothing else in this process may open the file (POSIX).
 */
final class AdminUrlFile {
    private static final Logger LOG = LoggerFactory.getLogger(AdminUrlFile.class);

    private AdminUrlFile() {}

    /** Returns what releases the lock. A node runs without it too, for example with its token on a read-only volume. */
    static Runnable write(String node, NodeSettings.Admin admin, HostPort bound) {
        if (!admin.tokenFile().endsWith("admin-token")) {
            return () -> {};
        }
        Path file = admin.tokenFile().resolveSibling("admin-url-" + node);
        String host =
                switch (bound.host()) {
                    case "0.0.0.0" -> "127.0.0.1";
                    case "::" -> "::1";
                    default -> bound.host();
                };
        String text = (admin.tls().isPresent() ? "https://" : "http://") + new HostPort(host, bound.port()) + "\n"
                + admin.tls()
                        .map(tls -> tls.certificate().toAbsolutePath().toString())
                        .orElse("") + "\n";
        try {
            Files.deleteIfExists(file);
            FileChannel channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PrivateFiles.attributes(file));
            try {
                channel.lock();
                channel.write(UTF_8.encode(text));
            } catch (IOException e) {
                release(channel);
                throw e;
            }
            return () -> release(channel);
        } catch (IOException e) {
            LOG.info("commands such as weir status need --server, because {} cannot be written", file);
            return () -> {};
        }
    }

    private static void release(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("the lock beside the admin token cannot be released", e);
        }
    }
}
