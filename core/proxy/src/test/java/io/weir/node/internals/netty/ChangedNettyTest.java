package io.weir.node.internals.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.uring.IoUring;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.ssl.OpenSsl;
import io.netty.util.internal.PlatformDependent;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.loop.EventLoops;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.internals.Library;
import io.weir.node.state.TicketKeys;
import io.weir.node.testkit.ChangedLibrary;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gateway on a version of Netty that lacks a member. */
@Tag("wire")
class ChangedNettyTest {
    private static final String TESTED = "; Weir was tested with Netty " + Library.NETTY.testedVersion();

    @Test
    void theTestedVersionNeedsNoFallback() {
        NettyInternals.check();

        assertThat(SmallBuffers.isAvailable()).isEqualTo(PlatformDependent.hasUnsafe());
        assertThat(BoringSslInternals.isTunable()).isTrue();
        assertThat(QuicInternals.problem()).isEmpty();
    }

    @Test
    void stopsWithoutAMemberThatEveryNodeNeeds() {
        assertThatIllegalStateException()
                .isThrownBy(() -> ChangedLibrary.run("io.netty.", "usedDirectMemory", Start.class, ""))
                .withMessage(
                        "this version of Netty lacks long io.netty.util.internal.PlatformDependent.usedDirectMemory()"
                                + TESTED);
    }

    @Test
    void servesTlsWithNettysDefaultsWithoutThePointerOfAContext() throws Exception {
        assumeTrue(OpenSsl.isAvailable(), "BoringSSL cannot be loaded");

        assertThat(ChangedLibrary.run("io.netty.handler.ssl.", "ctx", Request.class, "http/1.1"))
                .isEqualTo(
                        "200 BORINGSSL [TLS handshakes use Netty's defaults, and take more CPU: this version of Netty"
                                + " lacks long io.netty.handler.ssl.ReferenceCountedOpenSslContext.ctx" + TESTED + "]");
    }

    @Test
    void servesTlsWithTheJdkIfTcnativeLacksAMethod() throws Exception {
        assumeTrue(OpenSsl.isAvailable(), "BoringSSL cannot be loaded");

        // The native library binds this method by its name, so it is renamed where Weir looks for it.
        assertThat(ChangedLibrary.run(BoringSslInternals.class.getName(), "isSessionReused", Request.class, "http/1.1"))
                .startsWith("200 JDK [TLS uses the JDK's engine")
                .endsWith(TESTED + "]");
    }

    @Test
    void servesTcpWithoutAMemberOfQuic() throws Exception {
        assumeTrue(Quic.isAvailable() && OpenSsl.isAvailable(), "the native libraries cannot be loaded");

        assertThat(ChangedLibrary.run("io.netty.handler.codec.quic.", "streamCapacity", Request.class, "h3, http/1.1"))
                .isEqualTo(
                        "200 BORINGSSL [listener public: HTTP/3 is off on this node, because this version of Netty lacks"
                                + " long io.netty.handler.codec.quic.QuicheQuicChannel.streamCapacity(long)" + TESTED
                                + ". The other protocols are served]");
    }

    @Test
    void servesFromThePoolIfBuffersCannotBeRevived() throws Exception {
        assumeTrue(PlatformDependent.hasUnsafe(), "small buffers are off anyway");

        assertThat(ChangedLibrary.run("io.netty.", "resetRefCnt", Request.class, "http/1.1"))
                .startsWith("200 ")
                .contains("[Small buffers come from Netty's pool", "resetRefCnt")
                .endsWith(TESTED + "]");
    }

    @Test
    void keepsTheWakeupBufferOfALoopThatHasEndedOrWarns() throws Exception {
        assumeTrue(IoUring.isAvailable(), "io_uring is not available");

        assertThat(ChangedLibrary.run("nothing.", "", EndedLoop.class, "")).isEqualTo("8 bytes []");
        assertThat(ChangedLibrary.run("io.netty.channel.uring.", "eventfdReadBufCleanable", EndedLoop.class, ""))
                .startsWith("0 bytes [With io_uring, the process may abort")
                .endsWith(TESTED + "]");
    }

    /** Returns the direct memory that a loop leaves behind, and the warnings. No other test shares the counter. */
    public static final class EndedLoop implements Function<String, String> {
        @Override
        public String apply(String unused) {
            IoUring.ensureAvailability();
            long before = NettyInternals.usedDirectMemory();
            try (Logged logged = Logged.of("io.weir.node")) {
                IoTransport.start(
                                Transport.IO_URING,
                                transport -> new EventLoops(1, EventLoops.NAME, transport.handlers()))
                        .group()
                        .shutdownGracefully(0, 1, TimeUnit.MINUTES)
                        .syncUninterruptibly();
                return NettyInternals.usedDirectMemory() - before + " bytes " + logged.lines();
            }
        }
    }

    public static final class Start implements Function<String, String> {
        @Override
        public String apply(String unused) {
            NettyInternals.check();
            return "started";
        }
    }

    /** Returns the status of a response, its {@code Alt-Svc} if any, the TLS engine and the warnings. */
    public static final class Request implements Function<String, String> {
        @Override
        public String apply(String protocols) {
            TestCa ca = TestCa.root("root");
            try (Logged logged = Logged.of("io.weir.node");
                    TestBackend backend = TestBackend.saying("hello")) {
                TlsResources tls = new TestCertificates()
                        .put("own", ca.leaf("example.com").issue())
                        .ports(TlsEngine.best(), TicketKeys.NODE_LOCAL);
                String configuration = Documents.to(backend)
                        .tls("protocols: [" + protocols + "]", "own")
                        .toString();
                try (TestGateway gateway = TestGateway.start(tls, configuration);
                        WireClient client =
                                WireClient.secure(gateway.address("public"), ca.trusting(), "example.com")) {
                    WireMessage response = client.get("/");
                    return response.status() + response.field("alt-svc").orElse("") + " " + tls.engine() + " "
                            + logged.lines();
                }
            }
        }
    }
}
