package io.weir.node.internals.netty;

import static io.weir.node.internals.Library.field;
import static io.weir.node.internals.Library.method;

import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.internal.tcnative.CertificateCallback;
import io.netty.internal.tcnative.SSL;
import io.netty.internal.tcnative.SSLContext;
import io.weir.node.internals.Library;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls of tcnative for which Netty has no public method. They are resolved when the first TLS context is made. */
public final class BoringSslInternals {
    private static final Logger LOG = LoggerFactory.getLogger(BoringSslInternals.class);

    private static final boolean USABLE =
            resolves(BoringSslInternals::engineMembers, "TLS uses the JDK's engine, which is several times slower");
    private static final boolean TUNABLE = USABLE
            && resolves(BoringSslInternals::contextMembers, "TLS handshakes use Netty's defaults, and take more CPU");

    private BoringSslInternals() {}

    private static boolean resolves(Library.Lookup lookup, String fallback) {
        Optional<String> problem = Library.NETTY.problem(lookup);
        problem.ifPresent(text -> LOG.warn("{}: {}", fallback, text));
        return problem.isEmpty();
    }

    public static List<Member> engineMembers() throws ReflectiveOperationException {
        return List.of(method(SSL.class, boolean.class, "isSessionReused", long.class));
    }

    public static List<Member> contextMembers() throws ReflectiveOperationException {
        return List.of(
                pointerField(),
                method(SSLContext.class, boolean.class, "setNumTickets", long.class, int.class),
                method(SSLContext.class, void.class, "setCertificateCallback", long.class, CertificateCallback.class));
    }

    /** Whether {@link #isResumed} works. */
    public static boolean isUsable() {
        return USABLE;
    }

    /** Whether {@link #setTickets} and {@link #removeCertificateCallback} work. */
    public static boolean isTunable() {
        return TUNABLE;
    }

    public static boolean isResumed(ReferenceCountedOpenSslEngine engine) {
        return SSL.isSessionReused(engine.sslPointer());
    }

    /** Sets the number of tickets that a handshake of TLS 1.3 issues. */
    public static void setTickets(SslContext context, int tickets) {
        SSLContext.setNumTickets(pointer(context), tickets);
    }

    /** Only for a context with a credential. */
    public static void removeCertificateCallback(SslContext context) {
        SSLContext.setCertificateCallback(pointer(context), null);
    }

    /** The handle of tcnative. Netty's public methods return that of BoringSSL, with which tcnative would crash. */
    private static long pointer(SslContext context) {
        try {
            return pointerField().getLong(context);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(Library.NETTY.lacks(e.getMessage()), e);
        }
    }

    private static Field pointerField() throws NoSuchFieldException {
        return field(ReferenceCountedOpenSslContext.class, long.class, "ctx");
    }
}
