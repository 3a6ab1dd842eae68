package io.weir.node.testkit;

import io.weir.config.model.Importance;
import io.weir.config.model.Policy;
import io.weir.config.model.Route.Action;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.RoutePlan.WeightedTargets;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.node.state.decide.Slot;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Identity;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.testkit.StubContext;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An exchange without a channel: filters act on it, and what they did can be looked at. Its loop is the caller. */
public final class TestExchange implements StubContext, CoreContext {
    private final TestHead head;
    private final RouteMatch match = new RouteMatch();
    private final RoutePlan route;
    private @Nullable Identity identity;
    private @Nullable ClientTls tls;
    private @Nullable UpstreamPlan target;
    private @Nullable EndpointPlan proposal;
    private @Nullable String stuckTo;
    private @Nullable Problem denied;
    private Filter.@Nullable Outcome resumed;
    private byte[] unread = new byte[0];
    private byte @Nullable [] body;
    public final List<String> droppedFields = new ArrayList<>();
    public final List<String> droppedParameters = new ArrayList<>();
    public final List<String> droppedCookies = new ArrayList<>();
    public final List<String> responseFields = new ArrayList<>();
    public final List<String> requestLines = new ArrayList<>();
    /** Own answers: status, space, body. */
    public final List<String> responses = new ArrayList<>();

    public final List<String> cookies = new ArrayList<>();

    public final List<Blame> blamed = new ArrayList<>();

    private TestExchange(TestHead head, RoutePlan route) {
        this.head = head;
        this.route = route;
    }

    public static TestExchange of(TestHead head) {
        return new TestExchange(head, route(WeightedTargets.NONE));
    }

    public static TestExchange of(String head) {
        return of(TestHead.of(head));
    }

    /** On a route with one upstream. */
    public static TestExchange to(UpstreamPlan upstream, String head) {
        WeightedTargets targets = new WeightedTargets(new UpstreamPlan[] {upstream}, new int[] {1}, null, new long[1]);
        return new TestExchange(TestHead.of(head), route(targets));
    }

    private static RoutePlan route(WeightedTargets targets) {
        return new RoutePlan(
                0,
                "route",
                new RoutePlan.Handling(
                        new Filter[0],
                        new Action.Respond(200, "", "text/plain"),
                        targets,
                        Optional.empty(),
                        RoutePlan.HeaderEdits.NONE,
                        null,
                        null,
                        false));
    }

    /** What {@link #propose} answers. */
    public TestExchange proposing(EndpointPlan endpoint) {
        proposal = endpoint;
        return this;
    }

    public TestExchange identifiedAs(ConsumerPlan known) {
        return identifiedAs(new Identity(known, "test", Set.of(), Map.of(), new byte[0]));
    }

    public TestExchange identifiedAs(Identity known) {
        identity = known;
        return this;
    }

    /** The client came over TLS and showed this chain. */
    public TestExchange showing(X509Certificate... chain) {
        tls = new ClientTls("TLSv1.3", "TLS_AES_128_GCM_SHA256", "", List.of(chain));
        return this;
    }

    /** The problem that ended it, or null. */
    public @Nullable Problem denied() {
        return denied;
    }

    /** What a waiting filter ended with, or null while it waits. */
    public Filter.@Nullable Outcome resumed() {
        return resumed;
    }

    @Override
    public TestHead head() {
        return head;
    }

    @Override
    public RouteMatch match() {
        return match;
    }

    @Override
    public RoutePlan route() {
        return route;
    }

    @Override
    public long nowNanos() {
        return 1_000_000_000;
    }

    @Override
    public @Nullable Identity identity() {
        return identity;
    }

    @Override
    public @Nullable ClientTls tls() {
        return tls;
    }

    @Override
    public void identify(Identity known) {
        identity = known;
    }

    @Override
    public void removeClientHeader(HeaderName name) {
        droppedFields.add(name.toString());
    }

    @Override
    public void removeQueryParameter(String name) {
        droppedParameters.add(name);
    }

    @Override
    public void blame(Blame whose) {
        blamed.add(whose);
    }

    @Override
    public void removeCookie(String name) {
        droppedCookies.add(name);
    }

    @Override
    public void addHeader(String name, String value) {
        responseFields.add(name + ": " + value);
    }

    @Override
    public void setSessionCookie(String fieldValue) {
        cookies.add(fieldValue);
    }

    @Override
    public void addLines(byte[] lines) {
        requestLines.addAll(List.of(new String(lines, StandardCharsets.UTF_8).split("\r\n", 0)));
    }

    public @Nullable UpstreamPlan target() {
        return target;
    }

    public void chooseTarget(UpstreamPlan upstream) {
        target = upstream;
    }

    @Override
    public UpstreamPlan upstream() {
        if (target == null) {
            target = route.targets().pick(0);
        }
        return target;
    }

    @Override
    public void limitTunnel(Duration idle, Duration lifetime) {
        throw new UnsupportedOperationException();
    }

    @Override
    public @Nullable EndpointPlan propose(UpstreamPlan upstream) {
        return proposal;
    }

    @Override
    public void stickTo(String endpointId) {
        stuckTo = endpointId;
    }

    @Override
    public void translate(Supplier<ResponseTranslation> translation) {
        // There is no response.
    }

    @Override
    public @Nullable EndpointPlan endpoint() {
        return null;
    }

    @Override
    public @Nullable String stuckTo() {
        return stuckTo;
    }

    /** What {@link #collect} brings at once; without it there is no body. */
    public TestExchange withBody(byte[] all) {
        unread = all;
        return this;
    }

    @Override
    public long length() {
        return unread.length;
    }

    @Override
    public void limit(long maxBytes) {
        if (unread.length > maxBytes) {
            throw new AssertionError("the filter looked at the length");
        }
    }

    @Override
    public Filter.Outcome collect(int maxBytes, Runnable then) {
        if (unread.length > maxBytes) {
            deny(Problem.of(413, "body-too-large", "The request body is too large"));
            return Filter.Outcome.RESPONDED;
        }
        body = unread;
        return Filter.Outcome.CONTINUE;
    }

    @Override
    public byte @Nullable [] bytes() {
        return body;
    }

    @Override
    public Filter.Outcome deny(Problem problem) {
        denied = problem;
        return Filter.Outcome.RESPONDED;
    }

    @Override
    public void send(int status, String contentType, byte[] body) {
        responses.add(status + " " + new String(body, StandardCharsets.UTF_8));
    }

    @Override
    public Executor loop() {
        return Runnable::run;
    }

    @Override
    public void resume(Filter.Outcome outcome) {
        resumed = outcome;
    }

    @Override
    public Filter.Outcome injectDelay(long nanos, Runnable then) {
        throw new UnsupportedOperationException("needs an event loop");
    }

    @Override
    public Filter.Outcome injectAbort(Problem problem, @Nullable GrpcCode code) {
        return deny(problem);
    }

    @Override
    public void extendWait(long nanos) {}

    @Override
    public void extendWaitUpToTotal(long nanos) {}

    @Override
    public void releaseAtEnd(Slot slot) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Importance importance() {
        return Importance.NORMAL;
    }

    @Override
    public void meterResponse(Supplier<ResponseTranslation> meter) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void call(Call call) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addLinesByCacheOutcome(UnaryOperator<String> lines) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onUpstreamHead(Consumer<ParsedResponse> listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOn(Policy.Maintenance policy) {
        return policy.enabled();
    }

    @Override
    public void mapLocations(@Nullable LocationRewriter rewriter) {}

    private final List<Object> attachments = new ArrayList<>();

    @Override
    public <T> @Nullable T attached(Class<T> type) {
        return attachments.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void attach(Object value) {
        attachments.add(0, value);
    }

    @Override
    public void recordResponse(Supplier<ResponseTranslation> recorder) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Filter.Outcome replay(ParsedResponse head, byte[] body, byte[] trailers) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void sendOnce() {}

    @Override
    public boolean isSentOnce() {
        return false;
    }

    @Override
    public int timesSent() {
        return 0;
    }

    @Override
    public void onEnd(Runnable task) {}

    @Override
    public List<String> via() {
        return List.of("1.1 weir");
    }
}
