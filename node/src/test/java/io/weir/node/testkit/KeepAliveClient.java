package io.weir.node.testkit;

import io.weir.policy.api.testkit.Await;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** One connection to one node, one request after the other. It retries nothing: what fails is seen. */
public final class KeepAliveClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = Await.MILLIS;

    private final Socket socket = new Socket();
    private final InputStream in;

    public KeepAliveClient(int port) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    public KeepAliveClient(InetSocketAddress address) throws IOException {
        this(address, TIMEOUT_MILLIS);
    }

    public KeepAliveClient(InetSocketAddress address, int timeoutMillis) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(timeoutMillis);
        socket.connect(address, timeoutMillis);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /**
     * A GET.
     *
     * @param fields whole field lines, each with CRLF; may be empty
     * @throws IOException also when the connection ended in the middle
     */
    public Answer get(String path, String fields) throws IOException {
        return send("GET", path, fields, "");
    }

    /** @param content ASCII; may be empty */
    public Answer send(String method, String path, String fields, String content) throws IOException {
        String length = content.isEmpty() ? "" : "Content-Length: " + content.length() + "\r\n";
        byte[] request = (method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + fields + length + "\r\n" + content)
                .getBytes(StandardCharsets.ISO_8859_1);
        long sent = System.nanoTime();
        socket.getOutputStream().write(request);
        String statusLine = line();
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        String body = body(headers);
        int status = Integer.parseInt(statusLine.substring(9, 12));
        return new Answer(sent, System.nanoTime(), status, headers, body);
    }

    private String body(Map<String, String> headers) throws IOException {
        if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
            StringBuilder body = new StringBuilder();
            for (int size = chunkSize(); size > 0; size = chunkSize()) {
                body.append(bytes(size));
                line();
            }
            line();
            return body.toString();
        }
        return bytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
    }

    private int chunkSize() throws IOException {
        return Integer.parseInt(line().split(";")[0].strip(), 16);
    }

    private String bytes(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the connection ended after " + bytes.length + " of " + count + " bytes");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("the connection ended in the middle of an answer");
            }
            if (b != '\r') {
                line.append((char) b);
            }
        }
        return line.toString();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // It is gone, which is what was wanted.
        }
    }
}
