package io.weir.node.control.access;

import io.weir.config.formation.NodeSettings;
import io.weir.node.control.access.AdminCredential.Texts;
import io.weir.node.control.certificates.ExpiryLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for the admin API. A new connection triggers a file reload at most every few seconds. Unusable files are reported
 * and the last valid ones stay in use. Thread-safe.
 */
public final class AdminTls implements Supplier<SSLEngine> {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTls.class);

    private final NodeSettings.AdminTls settings;
    private final long lookAgainNanos;
    private final ExpiryLog expiry;
    private volatile Held held;

    /** @param lookedNanos when the files were last compared with it */
    private record Held(AdminCredential credential, long lookedNanos) {}

    private AdminTls(NodeSettings.AdminTls settings, Duration lookAgain, AdminCredential credential) {
        this.settings = settings;
        this.expiry = new ExpiryLog(LOG, "weir.admin.tls.certificate (" + settings.certificate() + ")");
        this.lookAgainNanos = lookAgain.toNanos();
        this.held = new Held(credential, System.nanoTime());
    }

    /**
     * Reads the files.
     *
     * @param lookAgain the minimum interval between reloads
     * @throws IOException naming the unusable file and the cause
     */
    public static AdminTls of(NodeSettings.AdminTls settings, Duration lookAgain) throws IOException {
        return new AdminTls(settings, lookAgain, load(Texts.read(settings)));
    }

    private static AdminCredential load(Texts texts) throws IOException {
        return AdminCredential.of(texts);
    }

    /** Creates an engine for a new connection. */
    @Override
    public SSLEngine get() {
        Held now = held;
        if (System.nanoTime() - now.lookedNanos >= lookAgainNanos) {
            // Concurrent connections may reload the same files; the last write wins.
            held = now = lookAgain(now);
        }
        return now.credential.engine();
    }

    /** Reloads the files and checks certificate expiry. Blocks; one thread at a time. */
    public void refresh() {
        held = lookAgain(held);
        expiry.look(held.credential.leaf().getNotAfter().toInstant(), Instant.now());
    }

    private Held lookAgain(Held before) {
        try {
            Texts texts = Texts.read(settings);
            if (!before.credential.isOf(texts)) {
                Held after = new Held(load(texts), System.nanoTime());
                LOG.info("the certificate of the admin API was reloaded for new connections");
                return after;
            }
        } catch (IOException e) {
            LOG.warn(
                    "the certificate of the admin API cannot be reloaded, the previous one stays in use: {}",
                    e.getMessage());
        }
        return new Held(before.credential, System.nanoTime());
    }
}
