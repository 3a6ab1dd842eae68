import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Both ends of large transfers: a backend that reads each request body and sends {@code /bodies/BYTES}, and its client. */
final class Bodies {
    private static final int PART_BYTES = 256 * 1024;
    private static final byte[] PART = new byte[PART_BYTES];
    private static final int TIMEOUT_MILLIS = 30_000;

    private Bodies() {}

    /** Runs until the process ends. */
    static void serve(int port) throws IOException {
        ServerSocket server = new ServerSocket(port, 128, InetAddress.getLoopbackAddress());
        inBackground(() -> {
            while (true) {
                Socket socket = server.accept();
                inBackground(() -> respond(socket));
            }
        });
    }

    private static void respond(Socket socket) throws IOException {
        try (socket) {
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            byte[] sink = new byte[PART_BYTES];
            while (true) {
                long bytes = (long) Lab.number(read(in, sink), "/bodies/(\\d+)");
                write(socket.getOutputStream(), "HTTP/1.1 200 OK", bytes);
            }
        }
    }

    /** Makes requests on one connection, and returns the subject's CPU time for each MiB in microseconds. */
    static double transfer(Subject subject, int requests, long upBytes, long downBytes) throws IOException {
        double before = subject.cpuMicros();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), URI.create(subject.url()).getPort())) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            byte[] sink = new byte[PART_BYTES];
            for (int i = 0; i < requests; i++) {
                write(socket.getOutputStream(), "POST /bodies/" + downBytes + " HTTP/1.1\r\nHost: bench", upBytes);
                String head = read(in, sink);
                if (!head.startsWith("HTTP/1.1 200") || length(head) != downBytes) {
                    throw new IOException(subject.name() + " responds with " + head);
                }
            }
        }
        return (subject.cpuMicros() - before) / (requests * (upBytes + downBytes) >> 20);
    }

    private static void write(OutputStream out, String lines, long bytes) throws IOException {
        out.write((lines + "\r\nContent-Length: " + bytes + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        for (long left = bytes; left > 0; left -= PART_BYTES) {
            out.write(PART, 0, (int) Math.min(left, PART_BYTES));
        }
    }

    /** Reads a message, and returns its head. */
    private static String read(InputStream in, byte[] sink) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            head.append((char) checked(in.read()));
        }
        for (long left = length(head.toString()); left > 0; ) {
            left -= checked(in.read(sink, 0, (int) Math.min(left, sink.length)));
        }
        return head.toString();
    }

    private static long length(String head) {
        return (long) Lab.number(head, "(?i)content-length: (\\d+)");
    }

    private static int checked(int read) throws EOFException {
        if (read < 0) {
            throw new EOFException();
        }
        return read;
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // The client notices if it mattered.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
