package io.weir.node.waf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weir.node.state.CoreContext;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RuleMatches;
import io.weir.policy.api.Blame;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.ProblemText;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds back the head of an upstream response and the start of its body, until an engine has checked them. One attempt. */
final class ResponseCheck implements ResponseTranslation {
    /** Text, but no streams of events or lines: a client waits for each item of those. */
    private static final Pattern READ_TYPES =
            Pattern.compile("(?i)(text/(plain|html)|(?!application/grpc)[^;]*[/+](json|xml))\\s*(;.*)?");

    private final WafFilter filter;
    private final CoreContext exchange;
    private final Transaction request;
    private final List<Message.Header> headers = new ArrayList<>();
    private ByteArrayOutputStream held = new ByteArrayOutputStream(0);
    private int status;
    private boolean passed;

    private ResponseCheck(WafFilter filter, CoreContext exchange, Transaction request) {
        this.filter = filter;
        this.exchange = exchange;
        this.request = request;
    }

    record WafResponseFilter(WafFilter filter) implements Filter {
        @Override
        public Outcome onRequest(FilterContext context) {
            CoreContext exchange = CoreContext.of(context);
            // The cache refreshes its entries without the filters before it.
            Transaction checked = exchange.attached(Transaction.class);
            Transaction request = checked == null ? Requests.copy(exchange, Message.NO_BODY, false) : checked;
            exchange.response().translate(() -> new ResponseCheck(filter, exchange, request));
            return Outcome.CONTINUE;
        }
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        status = head.status();
        HeaderTable table = head.headers();
        for (int i = 0; i < table.count(); i++) {
            headers.add(new Message.Header(
                    text(head, table.nameStart(i), table.nameEnd(i)),
                    text(head, table.valueStart(i), table.valueEnd(i))));
        }
        if (filter.policy.maxResponseBody() == 0
                || !READ_TYPES.matcher(Message.value(headers, "Content-Type")).matches()) {
            check(to, null);
        }
    }

    private static String text(ParsedResponse head, int start, int end) {
        return new String(head.buffer(), start, end - start, ISO_8859_1);
    }

    @Override
    public void onData(byte[] data, Response to) {
        if (passed) {
            to.body(data);
            return;
        }
        held.writeBytes(data);
        if (held.size() > filter.policy.maxResponseBody()) {
            check(to, null);
        }
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        if (passed) {
            to.end(trailers);
        } else {
            check(to, trailers);
        }
    }

    /** @param trailers null if the body goes on */
    private void check(Response to, byte @Nullable [] trailers) {
        byte[] body = held.toByteArray();
        held = new ByteArrayOutputStream(0);
        Executor resume = to.suspend();
        filter.submit(exchange, request.withResponse(status, new Message(headers, body, trailers == null)))
                .thenAcceptAsync(
                        verdict -> {
                            report(verdict);
                            Problem problem = filter.rejection(verdict);
                            if (problem != null) {
                                replace(to, verdict, problem);
                                return;
                            }
                            passed = true;
                            to.head(
                                    status,
                                    headers.stream()
                                            .map(header -> header.name() + ": " + header.value() + "\r\n")
                                            .collect(Collectors.joining())
                                            .getBytes(ISO_8859_1));
                            to.body(body);
                            if (trailers != null) {
                                to.end(trailers);
                            }
                        },
                        resume);
    }

    private void report(Verdict verdict) {
        RuleMatches before = Objects.requireNonNullElse(
                exchange.attached(RuleMatches.class), new RuleMatches(false, "passed", List.of()));
        boolean notable = !before.attack()
                && (verdict.kind() == Verdict.Kind.DENIED || verdict.kind().isFailure());
        filter.report(
                exchange,
                verdict,
                new RuleMatches(
                        before.attack(),
                        notable ? "response-" + verdict.outcome(filter.policy) : before.outcome(),
                        Stream.concat(before.matches().stream(), filter.matchesOf(verdict).stream())
                                .distinct()
                                .toList()));
    }

    private void replace(Response to, Verdict verdict, Problem problem) {
        exchange.log().deniedBy(filter.policy.name());
        exchange.log().blame(Blame.GATEWAY);
        if (exchange.log() instanceof ExchangeRecord record) {
            record.problemType = problem.type();
        }
        boolean redirects = WafFilter.redirects(verdict);
        byte[] body = redirects ? Message.NO_BODY : ProblemText.json(problem, exchange.ids());
        String lines =
                (redirects ? "Location: " + WafFilter.location(verdict) : "Content-Type: application/problem+json")
                        + "\r\nCache-Control: no-store\r\nContent-Length: " + body.length + "\r\n";
        to.head(redirects ? verdict.status() : problem.status(), lines.getBytes(ISO_8859_1));
        to.body(body);
        to.end();
    }
}
