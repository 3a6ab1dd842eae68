package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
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
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gateway in a class loader that lacks the native library of QUIC. */
@Tag("wire")
class Http3LibraryTest {
    @Test
    void loadsNothingUnlessConfiguredAndServesTcpWithoutTheLibrary() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("netty-codec-native-quic")) {
                path.add(Path.of(entry).toUri().toURL());
            }
        }
        List<String> loaded = new CopyOnWriteArrayList<>();
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        loaded.add(name);
                        return super.findClass(name);
                    }
                }) {
            ChangedLibrary.keep(loader);
            @SuppressWarnings("unchecked")
            Function<String, String> probe = (Function<String, String>)
                    loader.loadClass(Probe.class.getName()).getConstructor().newInstance();

            assertThat(probe.apply("http/1.1")).isEqualTo("200 Optional.empty []");
            assertThat(loaded)
                    .filteredOn(name -> name.matches("(?i).*(quic|http3).*"))
                    .allMatch(name -> name.startsWith(Http3LibraryTest.class.getName()));
            assertThat(probe.apply("h3, http/1.1"))
                    .startsWith(
                            "200 Optional.empty [listener public: HTTP/3 is off on this node, because the QUIC library cannot be loaded");
        }
    }

    /** Returns the status and the {@code Alt-Svc} of a response, and the warnings, for a listener with the given protocols. */
    public static final class Probe implements Function<String, String> {
        @Override
        public String apply(String protocols) {
            TestCa ca = TestCa.root("root");
            TlsResources tls = new TestCertificates()
                    .put("own", ca.leaf("example.com").issue())
                    .ports(TlsEngine.JDK, TicketKeys.NODE_LOCAL);
            try (Logged logged = Logged.of("io.weir.node.dataplane.tls");
                    TestBackend backend = TestBackend.saying("hello");
                    TestGateway gateway = TestGateway.start(
                            tls,
                            Documents.to(backend)
                                    .tls("protocols: [" + protocols + "]", "own")
                                    .toString());
                    WireClient client = WireClient.secure(gateway.address("public"), ca.trusting(), "example.com")) {
                WireMessage response = client.get("/");
                return response.status() + " " + response.field("alt-svc") + " " + logged.lines();
            }
        }
    }
}
