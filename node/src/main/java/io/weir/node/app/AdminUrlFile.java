package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.certificates.AdminTls;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code admin-url-NAME} beside the token, by which the CLI finds this node. Its lines are the URL, the file of the
 * certificate, if any, and then the SHA-256 of the certificate in use, which differs while the file is rejected.
 * A lock shows that the node still runs, so nothing else in this process may open the file (POSIX).
 */
final class AdminUrlFile {
    private static final Logger LOG = LoggerFactory.getLogger(AdminUrlFile.class);

    private AdminUrlFile() {}

    /** Returns what releases the lock. A node runs without it too, for example with its token on a read-only volume. */
    static Runnable write(String node, NodeSettings.Admin admin, HostPort bound, Optional<AdminTls> inUse) {
        if (!admin.tokenFile().endsWith("admin-token")) {
            return () -> {};
        }
        Path file = admin.tokenFile().resolveSibling("admin-url-" + node);
        String host = switch (bound.host()) {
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
            long end = channel.position();
            inUse.ifPresent(tls -> tls.watch(leaf -> announce(leaf, channel, end)));
            return () -> release(channel);
        } catch (IOException _) {
            LOG.info("commands such as weir status need --server, because {} cannot be written", file);
            return () -> {};
        }
    }

    /** Overwrites the last line, whose length is constant. */
    private static void announce(X509Certificate leaf, FileChannel channel, long position) {
        try {
            channel.write(UTF_8.encode(Sha256.hex(leaf.getEncoded()) + "\n"), position);
        } catch (IOException | CertificateEncodingException e) {
            LOG.debug("the certificate in use cannot be noted beside the admin token", e);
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
