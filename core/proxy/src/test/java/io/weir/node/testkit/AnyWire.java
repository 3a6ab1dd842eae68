package io.weir.node.testkit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** What a side of a gateway speaks, so that one table of cases serves all pairs of clients and backends. */
public enum AnyWire {
    HTTP_1_1,
    H2C;

    /** For the listener of {@link Documents}: it takes both. */
    public static final String LISTENER = "protocols: [http/1.1, h2c]";

    private static final int IN_FRAME = 16_000;

    /**
     * A request or an answer, whatever brought it.
     *
     * @param start method and target; of an answer its status
     * @param fields by names in lower case, several values with {@code |} between; without those of one wire alone
     */
    public record Message(String start, Map<String, String> fields, String body) {
        /** @param fields name, value, name, value, ... */
        public static Message of(String start, String body, String... fields) {
            Map<String, String> map = new TreeMap<>();
            for (int i = 0; i < fields.length; i += 2) {
                map.put(fields[i].toLowerCase(Locale.ROOT), fields[i + 1]);
            }
            return new Message(start, map, body);
        }

        public String field(String name) {
            return fields.getOrDefault(name, "");
        }

        private static Message of(String start, WireMessage wire) {
            Map<String, String> map = new TreeMap<>();
            for (String line : wire.fields()) {
                int colon = line.indexOf(':');
                map.merge(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip(),
                        (a, b) -> a + "|" + b);
            }
            map.keySet().removeAll(List.of("transfer-encoding", "connection"));
            return new Message(start, map, wire.body());
        }

        private String lines() {
            StringBuilder lines = new StringBuilder();
            fields.forEach((name, value) ->
                    lines.append(name).append(": ").append(value).append("\r\n"));
            return lines.toString();
        }

        private String[] pairs() {
            List<String> pairs = new ArrayList<>();
            fields.forEach((name, value) -> pairs.addAll(List.of(name, value)));
            return pairs.toArray(String[]::new);
        }
    }

    /** For the upstream of {@link Documents}; patient, as a machine may be busy with other things. */
    public String upstream() {
        return "protocol: " + (this == HTTP_1_1 ? "http/1.1" : "h2")
                + ", health: { passive: { consecutive-failures: 0 } }, timeouts: { connect: 20s }";
    }

    /** One that answers each request; the length of what it says is not told unless it says so itself. */
    public TestBackend backend(UnaryOperator<Message> answerer) {
        FrameBackend frames = FrameBackend.answering(request -> answer(request, answerer));
        return TestBackend.playing(
                this == H2C
                        ? frames::play
                        : connection -> connection.answerAll(request -> {
                            Message response =
                                    answerer.apply(Message.of(request.method() + " " + request.target(), request));
                            return "HTTP/1.1 " + response.start + " X\r\n" + response.lines() + framed(response);
                        }));
    }

    private static void answer(FrameBackend.Request request, UnaryOperator<Message> answerer) throws IOException {
        Map<String, String> fields = new TreeMap<>(request.fields());
        fields.keySet().removeIf(name -> name.startsWith(":"));
        Message response = answerer.apply(new Message(request.method() + " " + request.path(), fields, request.body()));
        String[] pairs = response.pairs();
        String[] head = new String[pairs.length + 2];
        head[0] = ":status";
        head[1] = response.start;
        System.arraycopy(pairs, 0, head, 2, pairs.length);
        request.wire().headers(request.stream(), false, head);
        request.wire().paced(request.stream(), response.body);
    }

    /** Behind the fields of a head. */
    private static String framed(Message message) {
        return message.fields.containsKey("content-length")
                ? "\r\n" + message.body
                : "Transfer-Encoding: chunked\r\n\r\n" + chunks(message.body) + "0\r\n\r\n";
    }

    private static String chunks(String body) {
        StringBuilder chunks = new StringBuilder(body.length() + 64);
        for (int at = 0; at < body.length(); at += IN_FRAME) {
            String part = body.substring(at, Math.min(body.length(), at + IN_FRAME));
            chunks.append(Integer.toHexString(part.length())).append("\r\n").append(part);
            chunks.append("\r\n");
        }
        return chunks.toString();
    }

    /** Asks the listener {@code public} on a connection of its own. */
    public Message ask(TestGateway gateway, Message request) {
        String method = request.start.substring(0, request.start.indexOf(' '));
        String target = request.start.substring(method.length() + 1);
        if (this == HTTP_1_1) {
            try (WireClient client = gateway.client()) {
                boolean bodiless = request.body.isEmpty();
                client.send(request.start + " HTTP/1.1\r\nHost: example.com\r\n" + request.lines()
                        + (bodiless ? "\r\n" : framed(request)));
                WireMessage response = method.equals("HEAD") ? client.answerToHead() : client.answer();
                return Message.of(String.valueOf(response.status()), response);
            }
        }
        try (FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int stream = client.request(method, target, request.body.isEmpty(), request.pairs());
            client.upload(stream, true, request.body);
            FrameClient.Response response = client.answer(stream);
            Map<String, String> fields = new TreeMap<>();
            response.head()
                    .fields()
                    .forEach(field -> fields.merge(field.getKey(), field.getValue(), (a, b) -> a + "|" + b));
            fields.remove(":status");
            return new Message(String.valueOf(response.status()), fields, response.body());
        }
    }
}
