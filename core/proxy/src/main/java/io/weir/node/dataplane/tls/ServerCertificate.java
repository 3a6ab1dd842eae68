package io.weir.node.dataplane.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.dataplane.decide.CertificateTable;
import io.weir.node.dataplane.decide.CertificateTable.CoveredNames;
import io.weir.node.dataplane.decide.ClientHello.KeyType;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.x509.decide.CertificateHosts;
import io.weir.node.x509.decide.ExpiryLevel;
import java.lang.ref.Cleaner;
import org.jspecify.annotations.Nullable;

/** A server certificate and its TLS context. Immutable; native memory is freed on garbage collection. */
final class ServerCertificate {
    static final CertificateTable.Description<ServerCertificate> DESCRIPTION = new CertificateTable.Description<>() {
        @Override
        public CoveredNames names(ServerCertificate certificate) {
            return certificate.names;
        }

        @Override
        public KeyType key(ServerCertificate certificate) {
            return certificate.key;
        }

        @Override
        public long fromMillis(ServerCertificate certificate) {
            return certificate.material.leaf().getNotBefore().toInstant().toEpochMilli();
        }

        @Override
        public long untilMillis(ServerCertificate certificate) {
            return ExpiryLevel.end(certificate.material.chain()).toEpochMilli();
        }
    };

    private static final Cleaner CLEANER = Cleaner.create();

    private final CertificateMaterial material;
    private final SslContext context;
    private final CoveredNames names;
    private final KeyType key;
    private final @Nullable ClientTrust trust;

    ServerCertificate(CertificateMaterial material, SslContext context, @Nullable ClientTrust trust) {
        this.trust = trust;
        this.material = material;
        this.context = context;
        this.names = new CoveredNames(CertificateHosts.of(material.leaf()));
        this.key = KeyType.of(material.leaf().getPublicKey());
        CLEANER.register(this, () -> ReferenceCountUtil.release(context));
    }

    CertificateMaterial material() {
        return material;
    }

    /** What its handshakes check client certificates with. */
    @Nullable
    ClientTrust trust() {
        return trust;
    }

    CoveredNames names() {
        return names;
    }

    /** Sets the session ticket keys; the first issues tickets. If empty, the library uses its own. */
    void setTicketKeys(OpenSslSessionTicketKey[] keys) {
        if (keys.length > 0 && context.sessionContext() instanceof OpenSslSessionContext sessions) {
            sessions.setTicketKeys(keys);
        }
    }

    /** Creates a handler for a new connection, which manages its own timeouts. */
    SslHandler newHandler(ByteBufAllocator allocator) {
        SslHandler handler = context.newHandler(allocator);
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(0);
        if (material.ocsp().length > 0 && handler.engine() instanceof ReferenceCountedOpenSslEngine engine) {
            engine.setOcspResponse(material.ocsp());
        }
        return handler;
    }
}
