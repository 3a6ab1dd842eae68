package io.weir.node.mcp;

import io.weir.node.limits.decide.JsonScanner;
import io.weir.node.state.CoreContext;
import io.weir.node.state.McpRound;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executor;

/** Tells the {@link McpRound} when the result of a call is a question, before the client gets it. */
final class QuestionFilter implements Filter {
    private static final JsonScanner.Pointers RESULT_TYPE = new JsonScanner.Pointers(List.of("/result/resultType"));

    @Override
    public Outcome onRequest(FilterContext exchange) {
        McpRound round = CoreContext.of(exchange).attached(McpRound.class);
        if (round != null) {
            exchange.response().translate(() -> new Watch(round));
            exchange.response().decode(Long.MAX_VALUE);
        }
        return Outcome.CONTINUE;
    }

    private static final class Watch implements ResponseTranslation, JsonScanner.Members {
        private final McpRound round;
        private final JsonScanner scanner = new JsonScanner(RESULT_TYPE, this);
        private boolean events;
        private boolean asks;

        Watch(McpRound round) {
            this.round = round;
        }

        @Override
        public void onHead(ParsedResponse head, Response to) {
            ResponseHeaderLines lines = ResponseHeaderLines.of(head);
            events = lines.isEventStream();
            if (head.status() == 200) {
                to.head(head.status(), lines.bytes());
            } else {
                to.passThrough(head.status(), lines.bytes());
            }
        }

        @Override
        public boolean wants(String pointer) {
            return true;
        }

        @Override
        public void accept(String pointer, byte[] json) {
            asks = new String(json, StandardCharsets.ISO_8859_1).strip().equals("\"input_required\"");
        }

        @Override
        public void onData(byte[] data, Response to) {
            for (int i = 0; i < data.length && !asks; i++) {
                if (events) {
                    scanner.takeInEvents(data[i]);
                } else {
                    scanner.take(data[i]);
                }
            }
            if (asks && !round.hasAsked()) {
                Executor loop = to.suspend();
                round.ask().whenComplete((_, _) -> loop.execute(() -> to.body(data)));
            } else {
                to.body(data);
            }
        }

        @Override
        public void onEnd(byte[] trailers, Response to) {
            to.end(trailers);
        }
    }
}
