package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Runs the script of the guide to billing against a stand-in for Stripe, which has forgotten all idempotency keys. */
@Tag("process")
class InvoiceScriptTest {
    private static final String STRIPE = "https://api.stripe.com";
    private static final List<String> LINES =
            List.of(line("1", "a", "EUR", "1.00"), line("2", "a", "EUR", "1.00"), line("3", "b", "EUR", "3.00"));

    @TempDir
    private Path folder;

    private final List<ObjectNode> items = new CopyOnWriteArrayList<>();
    private final List<String> invoices = new CopyOnWriteArrayList<>();

    /** The method, the path and the customer of the requests that get 400. */
    private volatile String rejected = "";

    private HttpServer stripe;

    @BeforeEach
    void start() throws IOException {
        stripe = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        stripe.createContext("/", this::serve);
        stripe.start();
    }

    @AfterEach
    void stop() {
        stripe.stop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "EUR, 12.50, 1250",
        "JPY, 500, 500",
        "KWD, 1.250, 1250",
        "ISK, 500, 50000",
        "UGX, 500, 50000",
        "MGA, 500.00, 500"
    })
    void itCountsInStripesUnits(String currency, String amount, String units) throws IOException {
        assertThat(run(0, List.of(line("1", "c", currency, amount)), "--preview"))
                .startsWith("c " + units + " p");
        assertThat(items).isEmpty();
    }

    @Test
    void aSecondRunAddsNothing() throws IOException {
        run(0, LINES);
        run(0, LINES);

        assertEachLineIsInvoicedOnce();
    }

    @ParameterizedTest
    @CsvSource({"GET /v1/invoiceitems a", "POST /v1/invoiceitems a", "POST /v1/invoices a"})
    void aSecondRunAddsWhatHasFailed(String request) throws IOException {
        rejected = request;
        assertThat(run(1, LINES)).contains("no invoice for: a");
        assertThat(invoices).containsExactly("b");

        rejected = "";
        run(0, LINES);

        assertEachLineIsInvoicedOnce();
    }

    @Test
    void noItemIsAddedIfTheExistingOnesCannotBeListed() throws IOException {
        run(0, LINES);
        rejected = "GET /v1/invoiceitems a";

        run(1, LINES);

        assertEachLineIsInvoicedOnce();
    }

    private void assertEachLineIsInvoicedOnce() {
        assertThat(items)
                .map(item -> item.path("amount").asString() + " on "
                        + item.path("invoice").asString())
                .containsExactlyInAnyOrder("100 on in_a", "100 on in_a", "300 on in_b");
        assertThat(invoices).containsExactlyInAnyOrder("a", "b");
    }

    private static String line(String id, String customer, String currency, String amount) {
        return """
                {"id":"%s","externalId":"%s","plan":"p","corrects":"","units":1,"currency":"%s","amount":"%s"}""".formatted(id, customer, currency, amount);
    }

    /** Requires the exit status, and returns the output. */
    private String run(int status, List<String> lines, String... options) throws IOException {
        String guide = Files.readString(Repository.path("docs/guides/billing.md"));
        String script = guide.split("```python\n", 2)[1].split("```", 2)[0];
        assertThat(script).contains(STRIPE);
        String bill = "{\"month\":\"2027-01\",\"closedAt\":\"2027-02-01T00:01:00Z\",\"currency\":\"EUR\",\"lines\":"
                + lines + "}";
        ProcessBuilder command = new ProcessBuilder(
                        "python3",
                        "-c",
                        script.replace(
                                STRIPE,
                                "http://127.0.0.1:" + stripe.getAddress().getPort()))
                .redirectInput(Files.writeString(folder.resolve("bill"), bill).toFile())
                .redirectErrorStream(true);
        command.command().addAll(List.of(options));
        command.environment().putAll(Map.of("STRIPE_KEY", "a-key", "no_proxy", "*"));
        Process python = command.start();
        String output = new String(python.getInputStream().readAllBytes(), UTF_8);
        assertThat(python.onExit().join().exitValue()).as(output).isEqualTo(status);
        return output;
    }

    private void serve(HttpExchange exchange) throws IOException {
        String form = Objects.requireNonNullElse(
                exchange.getRequestURI().getRawQuery(),
                new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        for (String field : form.split("&", -1)) {
            String[] pair = field.split("=", 2);
            fields.put(URLDecoder.decode(pair[0], UTF_8), URLDecoder.decode(pair[1], UTF_8));
        }
        String request =
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        boolean fails = rejected.equals(request + " " + fields.path("customer").asString());
        byte[] body = (fails ? "{}" : respond(request, fields).toString()).getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(fails ? 400 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** A page has one item, so that the script has to follow the pages. */
    private JsonNode respond(String request, ObjectNode fields) {
        String customer = fields.path("customer").asString();
        List<ObjectNode> own = items.stream()
                .filter(item -> item.path("customer").asString().equals(customer))
                .toList();
        switch (request) {
            case "GET /v1/invoiceitems" -> {
                List<ObjectNode> rest = own.stream()
                        .filter(item -> item.path("id").asInt()
                                > fields.path("starting_after").asInt(-1))
                        .toList();
                fields.put("has_more", rest.size() > 1)
                        .putArray("data")
                        .addAll(rest.stream().limit(1).toList());
            }
            case "POST /v1/invoiceitems" -> {
                fields.put("id", "" + items.size()).putNull("invoice");
                fields.putObject("metadata").set("weir_line", fields.get("metadata[weir_line]"));
                items.add(fields);
            }
            case "POST /v1/invoices" -> {
                own.forEach(item -> item.put("invoice", "in_" + customer));
                invoices.add(customer);
            }
            default -> throw new IllegalArgumentException(request);
        }
        return fields;
    }
}
