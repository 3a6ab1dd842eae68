package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.Secret;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node loads for a plain proxy. Each class costs about 0.1 ms and 6 KB. */
@Tag("process")
class ProcessStartTest {
    /** Verification loads a few types of a library, which does not start it. */
    private static final int MAX_OF_UNUSED = 15;

    private static final List<String> UNUSED = List.of(
            "com.aayushatharva.brotli4j",
            "com.amazon.corretto",
            "com.ctc.wstx",
            "com.dashjoin",
            "com.github.luben",
            "com.google.protobuf",
            "com.networknt",
            "com.nimbusds",
            "com.sun.org.apache.xerces",
            "dev.cel",
            "graphql",
            "io.fabric8",
            "io.weir.kubernetes",
            "io.weir.node.files",
            "io.netty.handler.codec.quic",
            "io.netty.internal.tcnative",
            "io.opentelemetry",
            "jakarta.mail",
            "jdk.internal.net.http",
            "kamon.Kamon",
            "kamon.prometheus",
            "okhttp3",
            "org.bouncycastle",
            "org.lmdbjava",
            "org.shredzone",
            "org.xbill");

    @TempDir
    private Path folder;

    @Test
    void aPlainProxyLoadsNoUnusedLibraryAndMostClassesFromTheArchive() throws IOException {
        List<String> loaded = classesOfAStart();

        assertThat(loaded).anyMatch(line -> line.startsWith("io.netty.channel."));
        assertThat(UNUSED)
                .as("libraries that are loaded")
                .filteredOn(library ->
                        loaded.stream().filter(line -> line.startsWith(library)).count() > MAX_OF_UNUSED)
                .isEmpty();
        assertThat(loaded)
                .as("classes of Pekko that are read from jars")
                .filteredOn(line -> line.startsWith("org.apache.pekko") && line.contains("source: file:"))
                .hasSizeLessThan(200);
    }

    private List<String> classesOfAStart() throws IOException {
        List<Integer> ports = Ports.lasting(2);
        Path document = Files.writeString(folder.resolve("weir.yaml"), """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:%d" }]
                upstreams: [{ name: app, endpoints: ["127.0.0.1:%d"] }]
                routes: [{ name: app, to: app }]
                """.formatted(ports.get(0), ports.get(1)));
        Path secret = Files.writeString(folder.resolve("secret"), Secret.text(1));
        Stream<String> settings = Stream.of(
                        "node.data-dir=" + folder.resolve("data"),
                        "node.document=" + document,
                        "cluster.secret-file=" + secret,
                        "admin.port=0")
                .map(setting -> "--set=weir." + setting);
        Path classes = folder.resolve("classes");
        try (JvmChild node = JvmChild.startListingClasses(
                classes,
                folder.resolve("log"),
                Stream.concat(Stream.of("node"), settings).toList())) {
            Await.until(node::output, () -> node.output().contains("revision 1 is live"));
            return Files.readAllLines(classes);
        }
    }
}
