package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The run from which the launcher creates the class archive: {@code weir status} against a canned response. */
public final class Prepare {
    private static final String RESPONSE = """
            HTTP/1.1 200 OK\r
            Connection: close\r
            \r
            {"revision": 1, "members": [{"name": "a", "reachable": true, "revision": null}],
             "problems": [{"severity": "warning"}], "lastMinute": {"p99Millis": 0.5}}""";

    private Prepare() {}

    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Path folder = Files.createTempDirectory("weir-prepare-");
        Path announcement = Files.writeString(folder.resolve("admin-url-a"), "\n\n");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Thread responder = new Thread(() -> respond(server));
            responder.setDaemon(true);
            responder.start();
            run(folder, "status");
            run(folder, "status", "--help");
            for (String format : List.of("wide", "json", "yaml")) {
                run(
                        folder,
                        "status",
                        "-o",
                        format,
                        "--server",
                        "http://127.0.0.1:" + server.getLocalPort(),
                        "--token-file",
                        "-");
            }
            Connection.yaml("contexts: { a: b }");
            SSLEngine tls = SSLContext.getDefault().createSSLEngine();
            tls.setUseClientMode(true);
            tls.beginHandshake();
        } finally {
            Files.delete(announcement);
            Files.delete(folder);
        }
    }

    private static void run(Path folder, String... arguments) {
        Map<String, String> environment = Map.of("HOME", folder.toString(), "WEIR_NODE_DATA_DIR", folder.toString());
        Cli.run(
                new Terminal(
                        new ByteArrayInputStream("token".getBytes(UTF_8)),
                        System.out,
                        System.err,
                        environment,
                        folder,
                        false,
                        false),
                arguments);
    }

    private static void respond(ServerSocket server) {
        while (true) {
            try (Socket client = server.accept()) {
                client.getOutputStream().write(RESPONSE.getBytes(UTF_8));
                client.shutdownOutput();
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
                return;
            }
        }
    }
}
