package io.weir.node.dataplane.http3;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.net.InetSocketAddress;

/** A gateway with HTTP/3 for {@code example.com}, and its backend. */
final class Http3Gateway implements AutoCloseable {
    static final String H3 = "protocols: [h3, h2, http/1.1]";
    static final TestCa CA = TestCa.root("servers");
    static final TestCertificate CERTIFICATE = CA.leaf("example.com").issue();

    final TestCertificates certificates = new TestCertificates().put("example-com", CERTIFICATE);
    final NetworkMemory memory = new NetworkMemory(128 << 20, 1);
    final TestBackend backend;
    final TestGateway gateway;

    /** With two loops. */
    Http3Gateway(Transport transport, TestBackend backend) {
        this.backend = backend;
        gateway = TestGateway.start(
                transport, 2, FakePorts.NO_LIMITS, certificates, document().toString());
    }

    /** With one loop, and a backend that returns the body of each request. */
    Http3Gateway() {
        this(TestBackend.answering(request -> TestBackend.ok(request.body())));
    }

    /** With one loop. */
    Http3Gateway(TestBackend backend) {
        this.backend = backend;
        gateway = TestGateway.limited(
                Transport.AUTO,
                memory,
                NodeCapacity.ofProcess(),
                certificates,
                document().toString());
    }

    Documents document() {
        return Documents.to(backend).tls(H3, "example-com");
    }

    /** Makes a revision with these fields of the listener live. */
    Http3Gateway listener(String fields) {
        gateway.change(document().listener(fields).toString());
        return this;
    }

    InetSocketAddress address() {
        return gateway.address("public");
    }

    Http3Client client() {
        return client(address());
    }

    static Http3Client client(InetSocketAddress address) {
        return new Http3Client(address, Http3Client.trusting(CA, null), "example.com");
    }

    WireClient tcpClient() {
        return WireClient.secure(address(), CA.trusting(), "example.com");
    }

    @Override
    public void close() {
        gateway.close();
        backend.close();
    }
}
