import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/** Clients that send at a fixed rate over kept connections, and record each result. */
final class PacedLoad {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Queue<Result> results = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /** @param status 0 without a response */
    record Result(String key, int status, long sentNanos, long doneNanos) {}

    /**
     * Adds a client that has one request in flight at most.
     *
     * @param key its {@code X-Client} header
     * @param port chosen for each request
     */
    void client(String path, String key, double perSecond, IntSupplier port) {
        byte[] request = ("GET " + path + " HTTP/1.1\r\nHost: bench\r\nX-Client: " + key + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        Thread thread = new Thread(() -> send(request, key, (long) (1e9 / perSecond), port));
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    List<Result> stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        return List.copyOf(results);
    }

    private void send(byte[] request, String key, long intervalNanos, IntSupplier ports) {
        Map<Integer, Connection> connections = new HashMap<>();
        long due = System.nanoTime() + ThreadLocalRandom.current().nextLong(intervalNanos);
        while (!stopped) {
            LockSupport.parkNanos(due - System.nanoTime());
            long sent = System.nanoTime();
            int status = connections.computeIfAbsent(ports.getAsInt(), Connection::new).exchange(request);
            results.add(new Result(key, status, sent, System.nanoTime()));
            due = Math.max(due + intervalNanos, System.nanoTime());
        }
        connections.values().forEach(Connection::close);
    }

    static final class Connection {
        private final int port;
        private Socket socket;
        private InputStream in;

        Connection(int port) {
            this.port = port;
        }

        /** Like other clients, it repeats a request if the server had closed the kept connection. */
        int exchange(byte[] request) {
            boolean kept = socket != null;
            try {
                if (!kept) {
                    socket = new Socket(InetAddress.getLoopbackAddress(), port);
                    socket.setSoTimeout(TIMEOUT_MILLIS);
                    in = new BufferedInputStream(socket.getInputStream());
                }
                socket.getOutputStream().write(request);
                int status = Integer.parseInt(line().substring(9, 12));
                int length = 0;
                for (String header = line(); !header.isEmpty(); header = line()) {
                    if (header.regionMatches(true, 0, "content-length:", 0, 15)) {
                        length = Integer.parseInt(header.substring(15).strip());
                    }
                }
                in.skipNBytes(length);
                return status;
            } catch (IOException e) {
                close();
                return kept && !(e instanceof java.net.SocketTimeoutException) ? exchange(request) : 0;
            }
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    throw new EOFException();
                }
                line.append((char) next);
            }
            return line.toString().strip();
        }

        void close() {
            try (Socket closing = socket) {
                socket = null;
            } catch (IOException ignored) {
                // It is not used again.
            }
        }
    }
}
