package io.weir.node.budget;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import io.weir.node.models.ModelResponse;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the usage from the response of a model API while it passes, and settles the bill. One attempt; confined to its loop. */
final class UsageMeter implements ResponseTranslation {
    /** An event with only the usage is far smaller. */
    private static final int MAX_EVENT = 8 * 1024;

    /** A body up to this size waits for its end, so that its headers can state the cost. */
    private static final int MAX_BODY = 256 * 1024;

    /** Its choices are empty, null or missing. */
    private static final Pattern ONLY_USAGE =
            Pattern.compile("(?s)(?!.*\"choices\"\\s*:\\s*\\[\\s*[^\\s\\]])(?=.*\"usage\"\\s*:\\s*\\{)");

    private final Bill bill;
    private final ModelRequest request;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream(0);
    private @Nullable ModelResponse response;
    private @Nullable ResponseHeaderLines heldHead;
    private int status;
    private boolean hidesUsage;

    /** The start of the current event has passed, so the rest must pass too. */
    private boolean inLargeEvent;

    UsageMeter(Bill bill) {
        this.bill = bill;
        request = Objects.requireNonNull(bill.request);
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        status = head.status();
        bill.onStatus(status);
        if (status >= 300) {
            to.passThrough(head);
            return;
        }
        ResponseHeaderLines lines = ResponseHeaderLines.of(head);
        if (!bill.needsUsage()) {
            bill.end();
            to.passThrough(status, bill.describe(lines).bytes());
            return;
        }
        response = new ModelResponse(lines);
        hidesUsage = bill.hidesUsage;
        if (bill.showsCost && !response.isEventStream() && !request.isStream() && request.api() != ModelApi.SPEECH) {
            heldHead = lines;
        } else {
            to.head(
                    status,
                    bill.describe(hidesUsage ? lines.onBodyReplaced() : lines).bytes());
        }
    }

    @Override
    public void onData(byte[] data, Response to) {
        ModelResponse read = Objects.requireNonNull(response);
        if (request.isStream()) {
            read.recognize(data);
        }
        int start = 0;
        if (!read.isEventStream()) {
            read.take(data);
        }
        for (int i = 0; read.isEventStream() && i < data.length; i++) {
            if (read.take(data[i]) && hidesUsage) {
                int end = data[i] == '\r' && i + 1 < data.length && data[i + 1] == '\n' ? i + 2 : i + 1;
                held.write(data, start, end - start);
                start = end;
                passUnlessUsage(read, to);
            }
        }
        if (read.failure() != null) {
            settle(read); // the next provider may be tried before this response ends
        }
        if (!(hidesUsage && read.isEventStream()) && heldHead == null) {
            to.body(data);
            return;
        }
        held.write(data, start, data.length - start);
        if (held.size() > (hidesUsage ? MAX_EVENT : MAX_BODY)) {
            inLargeEvent = true;
            pass(to);
        }
    }

    private void passUnlessUsage(ModelResponse read, Response to) {
        if (hidesUsage
                && held.size() <= MAX_EVENT
                && !inLargeEvent
                && read.hasFinalUsage()
                && !read.eventHasError()
                && ONLY_USAGE
                        .matcher(held.toString(StandardCharsets.ISO_8859_1))
                        .lookingAt()) {
            held.reset();
        }
        inLargeEvent = false;
        pass(to);
    }

    private void pass(Response to) {
        if (heldHead != null) {
            to.head(status, bill.describe(heldHead).bytes());
            heldHead = null;
        }
        to.body(held.toByteArray());
        held.reset();
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        ModelResponse read = Objects.requireNonNull(response);
        read.end();
        settle(read);
        bill.end();
        passUnlessUsage(read, to);
        to.end(trailers);
    }

    private void settle(ModelResponse read) {
        Usage usage = Usage.read(request.api(), read.usage());
        if (read.hasFinalUsage() && usage.sum(_ -> true) > 0 && Usage.statesOutput(request.api(), read.usage())
                || usage.seconds().signum() > 0) {
            bill.settle(usage.withMissingCounts(request.api(), read.hasContent()), read.model());
        } else if (read.failure() != null) {
            bill.cancel();
        }
    }
}
