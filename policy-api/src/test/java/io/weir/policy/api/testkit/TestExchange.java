package io.weir.policy.api.testkit;

import io.weir.policy.api.Filter;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.RequestParser;
import io.weir.protocol.http.value.QueryParameter;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A request in a {@link PolicyTester}, and what the filters did to it. For other parts of the context, implement {@link StubContext}. */
public final class TestExchange implements StubContext {
    private final ParsedRequest head = new ParsedRequest(1024);
    private final Map<String, String> requestHeaders = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, String> responseHeaders = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private Filter.Outcome outcome = Filter.Outcome.CONTINUE;
    private int status;
    private String query;

    TestExchange(String method, String target, List<String> headers) {
        headers.forEach(line -> requestHeaders.put(line.split(": ", 2)[0], line.split(": ", 2)[1]));
        requestHeaders.putIfAbsent("Host", "localhost");
        StringBuilder text = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
        requestHeaders.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
        if (!new RequestParser(head).parseWhole((text + "\r\n").getBytes(StandardCharsets.ISO_8859_1))) {
            throw new IllegalArgumentException("not a valid request: " + text);
        }
        head.from(new byte[] {127, 0, 0, 1}, "test");
        query = head.text(head.queryStart(), head.queryEnd());
    }

    /** Acts as the event loop while the filter waits. */
    void run(Filter filter) {
        if (outcome == Filter.Outcome.CONTINUE) {
            outcome = filter.onRequest(this);
        }
        try {
            while (outcome == Filter.Outcome.WAIT) {
                Objects.requireNonNull(tasks.poll(30, TimeUnit.SECONDS), "the filter did not resume")
                        .run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public boolean isForwarded() {
        return outcome == Filter.Outcome.CONTINUE;
    }

    /** Of the filter's own response; 0 if the request is forwarded. */
    public int status() {
        return status;
    }

    /** As the backend would get them. */
    public Map<String, String> requestHeaders() {
        return requestHeaders;
    }

    /** Those that filters have added. */
    public Map<String, String> responseHeaders() {
        return responseHeaders;
    }

    @Override
    public RequestHead head() {
        return head;
    }

    @Override
    public RouteInfo route() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public Executor loop() {
        return tasks::add;
    }

    @Override
    public void resume(Filter.Outcome next) {
        outcome = next;
    }

    @Override
    public Filter.Outcome deny(Problem problem) {
        status = problem.status();
        return Filter.Outcome.RESPONDED;
    }

    @Override
    public void send(int newStatus, String contentType, byte[] body) {
        status = newStatus;
    }

    @Override
    public String method() {
        return head.methodText();
    }

    @Override
    public String path() {
        return head.text(head.pathStart(), head.pathEnd());
    }

    /** As the backend would get it. */
    @Override
    public String query() {
        return query;
    }

    @Override
    public void removeQueryParameter(String name) {
        StringJoiner kept = new StringJoiner("&");
        for (QueryParameter parameter : QueryParameter.in(query)) {
            if (!URLDecoder.decode(parameter.name(), StandardCharsets.UTF_8).equals(name)) {
                kept.add(parameter.raw());
            }
        }
        query = kept.toString();
    }

    @Override
    public @Nullable String header(HeaderName name) {
        return requestHeaders.get(name.toString());
    }

    @Override
    public void setHeader(HeaderName name, String value) {
        requestHeaders.put(name.toString(), value);
    }

    @Override
    public void removeHeader(HeaderName name) {
        requestHeaders.remove(name.toString());
    }

    @Override
    public void addHeader(String name, String value) {
        responseHeaders.merge(name, value, (first, second) -> first + ", " + second);
    }
}
