import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** The API of a small application. Run it with {@code java Backend.java PORT}. */
public class Backend {
    public static void main(String[] arguments) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0])), 0);
        server.createContext("/", Backend::handle);
        server.start();
        System.out.println("listening on " + server.getAddress().getPort());
    }

    private static void handle(HttpExchange exchange) throws IOException {
        switch (exchange.getRequestURI().getPath()) {
            case "/notes" -> send(exchange, 200, "application/json", "[\"Buy milk\"]\n");
            case "/login" -> {
                exchange.getResponseHeaders().add("Location", "/notes");
                exchange.getResponseHeaders().add("Set-Cookie", "session=demo; Path=/; HttpOnly");
                send(exchange, 303, "text/plain", "Signed in\n");
            }
            default -> send(exchange, 404, "text/plain", "Not found\n");
        }
    }

    private static void send(HttpExchange exchange, int status, String type, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", type);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
