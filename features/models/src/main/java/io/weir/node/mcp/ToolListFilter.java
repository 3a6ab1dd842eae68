package io.weir.node.mcp;

import io.weir.node.state.CoreContext;
import io.weir.node.state.McpCall;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.HeapBudget;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.ResponseHeaderLines;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Removes the tools that the caller may not call, even with further scopes, from the responses to {@code tools/list}, and from streams that may resume one. */
final class ToolListFilter implements Filter {
    private static final Problem UNREADABLE =
            Problem.of(502, "mcp-list-unreadable", "The list of tools cannot be filtered");
    private static final Problem MALFORMED = UNREADABLE.withDetail("The server's response is malformed.");
    private static final Problem TOO_LARGE = UNREADABLE.withDetail("The server's response is too large.");
    private static final int TOOLS_PER_SLICE = 16;
    private static final byte[] NOTHING = {};

    private final BiPredicate<FilterContext, McpCall> access;
    private final int maxBytes;
    private final BoundedWork workers;

    ToolListFilter(BiPredicate<FilterContext, McpCall> access, int maxBytes, BoundedWork workers) {
        this.access = access;
        this.maxBytes = maxBytes;
        this.workers = workers;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        McpCall call = Objects.requireNonNull(CoreContext.of(exchange).attached(McpCall.class));
        boolean lists = call.method().equals(McpMessage.LIST);
        if (lists || exchange.head().method() == Method.GET) {
            exchange.response().translate(() -> new FilteredResponse(exchange, lists));
            exchange.response().decode(Long.MAX_VALUE);
        }
        return Outcome.CONTINUE;
    }

    /** Holds back one message at a time: the whole body, or the data of an event. */
    private final class FilteredResponse implements ResponseTranslation {
        private final FilterContext exchange;

        /** False for a GET, which has no request to send an error for. */
        private final boolean lists;

        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private final Set<String> allowed = new HashSet<>();
        private @Nullable EventReader events;
        private byte[] input = NOTHING;
        private int position;
        private boolean ended;
        private long reserved;

        /** Whether the stream has had anything that a client can read. */
        private boolean hasEvents;

        /** The message whose tools are being judged. */
        private @Nullable Judged judged;

        private record Judged(ToolList list, Iterator<String> remaining) {}

        FilteredResponse(FilterContext exchange, boolean lists) {
            this.exchange = exchange;
            this.lists = lists;
        }

        @Override
        public void onHead(ParsedResponse head, Response to) {
            ResponseHeaderLines lines = ResponseHeaderLines.of(head);
            boolean isStream = lines.isEventStream();
            if (head.status() >= 300 || !lists && !isStream) {
                to.passThrough(head.status(), lines.bytes());
                return;
            }
            events = isStream ? new EventReader() : null;
            String coding = lines.joined("content-encoding");
            boolean coded = coding != null && !coding.equalsIgnoreCase("identity");
            String control =
                    lines.hasDirective("no-transform") ? "private, no-store, no-transform" : "private, no-store";
            lines.onBodyReplaced()
                    .drop(
                            "content-encoding",
                            "etag",
                            "last-modified",
                            "expires",
                            "cdn-cache-control",
                            "surrogate-control")
                    .set("Cache-Control", control);
            to.head(head.status(), lines.bytes());
            if (coded) {
                fail(MALFORMED, to);
            }
        }

        @Override
        public void onData(byte[] data, Response to) {
            if (!HeapBudget.COLLECTED_BODIES.tryReserve(data.length)) {
                fail(McpFilter.BUSY, to);
                return;
            }
            reserved += data.length;
            if (events != null) {
                input = data;
                position = 0;
            } else if (body.size() + data.length > maxBytes) {
                fail(TOO_LARGE, to);
            } else {
                body.writeBytes(data);
            }
        }

        @Override
        public void onEnd(byte[] trailers, Response to) {
            ended = true;
            if (events == null) {
                read(body.toByteArray(), to);
            }
        }

        @Override
        public boolean processMore(Response to) {
            if (judged != null) {
                judge(judged, to);
                return true;
            }
            if (events != null && position < input.length) {
                readEvent(events, to);
                return true;
            }
            if (ended && lists && events != null && !hasEvents) {
                fail(MALFORMED, to);
            } else if (ended) {
                to.end(); // clients drop an incomplete event too
            } else if (events != null) {
                input = NOTHING;
                HeapBudget.COLLECTED_BODIES.release(reserved - events.held());
                reserved = events.held();
            }
            return false;
        }

        private void readEvent(EventReader reader, Response to) {
            ByteArrayOutputStream passed = new ByteArrayOutputStream();
            Consumer<byte[]> pass = passed::writeBytes;
            byte[] data = null;
            while (data == null && position < input.length && reader.held() <= maxBytes) {
                data = reader.take(input[position++], pass);
            }
            hasEvents |= data != null || passed.size() > 0;
            to.body(passed.toByteArray());
            if (data != null) {
                read(data, to);
            } else if (reader.held() > maxBytes) {
                fail(TOO_LARGE, to);
            }
        }

        private void read(byte[] message, Response to) {
            compute(
                    message.length,
                    () -> ToolList.read(message)
                            .map(list -> new Judged(list, list.names().iterator())),
                    read -> read.ifPresentOrElse(next -> judged = next, () -> fail(MALFORMED, to)),
                    to);
        }

        /** Rules read the request, so they run on its loop. */
        private void judge(Judged message, Response to) {
            for (int i = 0; i < TOOLS_PER_SLICE && message.remaining.hasNext(); i++) {
                String tool = message.remaining.next();
                if (access.test(exchange, new McpCall(McpMessage.CALL, tool))) {
                    allowed.add(tool);
                }
            }
            if (!message.remaining.hasNext()) {
                Set<String> kept = Set.copyOf(allowed);
                allowed.clear();
                judged = null;
                compute(message.list.size(), () -> framed(message.list.with(kept)), to::body, to);
            }
        }

        private <T> void compute(int bytes, Supplier<T> work, Consumer<T> then, Response to) {
            if (bytes <= McpFilter.MAX_BYTES_ON_LOOP) {
                then.accept(work.get());
                return;
            }
            Executor loop = to.suspend();
            if (!workers.trySubmit(work, loop, then)) {
                loop.execute(() -> fail(McpFilter.BUSY, to));
            }
        }

        private byte[] framed(byte[] message) {
            return events == null ? message : EventReader.event(message);
        }

        private void fail(Problem problem, Response to) {
            if (lists) {
                to.body(framed(JsonRpc.of(exchange).error(problem)));
                to.end();
            } else {
                to.abort();
            }
        }

        @Override
        public void onClose() {
            HeapBudget.COLLECTED_BODIES.release(reserved);
            reserved = 0;
        }
    }
}
