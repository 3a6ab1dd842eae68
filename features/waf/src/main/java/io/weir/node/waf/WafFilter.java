package io.weir.node.waf;

import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RuleMatches;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a request, has an engine check it, and acts on the verdict. */
final class WafFilter implements Filter {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final Problem UNAVAILABLE =
            Problem.of(503, "waf-unavailable", "The firewall could not check the request");
    private static final Problem TOO_LARGE = Problem.of(413, "body-too-large", "The request body is too large");
    private static final Problem GRPC = Problem.of(415, "unsupported-media-type", "The firewall does not allow gRPC");
    private static final Pattern UNSAFE_IN_URL = Pattern.compile("[^!-~]");

    final WafPolicy policy;
    private final RuleSet rules;
    private final boolean readsBodies;
    private final Firewall firewall;
    private final EnginePool pool;

    /** Blocks until the rules are loaded. */
    WafFilter(WafPolicy policy, RuleSet rules, Firewall firewall) {
        this.policy = policy;
        this.rules = rules;
        readsBodies = policy.maxBody() > 0 && rules.readsRequestBodies();
        this.firewall = firewall;
        pool = firewall.pool();
        pool.prepare(policy, rules);
    }

    @Override
    public String phase() {
        return "waf";
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        if (DryRun.isReplay(exchange)) {
            return Outcome.CONTINUE; // a recorded request lacks the query, the body and most headers
        }
        if (!readsBodies || exchange.isWebSocket() || exchange.body().length() == 0) {
            return check(exchange, Message.NO_BODY, false);
        }
        String type = Objects.requireNonNullElse(exchange.head().header(CONTENT_TYPE), "")
                .toLowerCase(Locale.ROOT);
        if ((type.equals("application/grpc") || type.startsWith("application/grpc+"))
                && !exchange.protocol().startsWith("http/1")) {
            // A stream may never end. Any client can claim this type, so its body passes unread only if the policy
            // names it.
            return !policy.blocks() || policy.tuning().contentTypes().contains(type)
                    ? check(exchange, Message.NO_BODY, false)
                    : exchange.deny(GRPC);
        }
        if (!policy.deniesOversize()) {
            return exchange.readStart(
                    policy.maxBody(), start -> check(exchange, start, start.length > policy.maxBody()));
        }
        Outcome collected = exchange.body().collect(policy.maxBody(), () -> exchange.resume(checkWhole(exchange)));
        return collected == Outcome.CONTINUE ? checkWhole(exchange) : collected;
    }

    private Outcome checkWhole(CoreContext exchange) {
        return check(exchange, Objects.requireNonNull(exchange.body().bytes()), false);
    }

    private Outcome check(CoreContext exchange, byte[] body, boolean cut) {
        Transaction transaction = Requests.copy(exchange, body, cut);
        if (policy.responses()) {
            exchange.attach(transaction);
        }
        exchange.extendWait(2 * policy.timeout().toNanos());
        return exchange.await(submit(exchange, transaction), verdict -> conclude(exchange, verdict));
    }

    CompletionStage<Verdict> submit(CoreContext exchange, Transaction transaction) {
        CompletableFuture<Verdict> result = new CompletableFuture<>();
        exchange.onEnd(() -> result.cancel(false));
        pool.submit(new Check(
                policy,
                rules,
                transaction,
                exchange.route().name(),
                Requests.client(exchange),
                transaction.size(),
                System.nanoTime(),
                result));
        return result;
    }

    private Outcome conclude(CoreContext exchange, Verdict verdict) {
        report(
                exchange,
                verdict,
                new RuleMatches(verdict.kind() == Verdict.Kind.DENIED, verdict.outcome(policy), verdict.matches()));
        Problem problem = rejection(verdict);
        if (problem == null) {
            return Outcome.CONTINUE;
        }
        exchange.log().deniedBy(policy.name());
        if (redirects(verdict)) {
            exchange.response().addHeader("Location", location(verdict));
            exchange.response().send(verdict.status(), "", Message.NO_BODY);
            return Outcome.RESPONDED;
        }
        return exchange.deny(problem);
    }

    void report(CoreContext exchange, Verdict verdict, RuleMatches matches) {
        exchange.attach(matches);
        if (exchange.log() instanceof ExchangeRecord record) {
            record.ruleMatches = matches;
        }
        DryRun run = DryRun.of(exchange);
        if (run == null) {
            firewall.count(policy, verdict);
        } else {
            run.note(Stream.concat(
                            Stream.of(matches.outcome()),
                            matches.matches().stream().map(this::describe))
                    .collect(Collectors.joining("; ")));
        }
    }

    private String describe(RuleMatches.Match match) {
        return "rule " + match.rule() + (match.variable().isEmpty() ? "" : " in " + match.variable())
                + rules.rules()
                        .filter(rule ->
                                rule.id() == match.rule() && !rule.message().isEmpty())
                        .findFirst()
                        .map(rule -> ": " + rule.message().replaceAll("\\s*(\\([^(]*)?%\\{.*", ""))
                        .orElse("");
    }

    /** Null if the message passes. */
    @Nullable
    Problem rejection(Verdict verdict) {
        int status = verdict.status() >= 400 && verdict.status() <= 599 ? verdict.status() : 403;
        return switch (verdict.kind()) {
            case PASSED, PARTIAL -> null;
            case DENIED -> policy.blocks() ? Problem.of(status, "waf-denied", "Denied by the firewall") : null;
            case TOO_LARGE -> TOO_LARGE;
            case QUEUE_FULL, TIMEOUT, ENGINE_FAILED -> policy.deniesUnchecked() ? UNAVAILABLE : null;
        };
    }

    static boolean redirects(Verdict verdict) {
        return !verdict.location().isEmpty() && verdict.status() / 100 == 3;
    }

    /** A macro can put any bytes of the request into it. */
    static String location(Verdict verdict) {
        return UNSAFE_IN_URL
                .matcher(verdict.location())
                .replaceAll(found -> "%"
                        + HexFormat.of().withUpperCase().toHexDigits((byte)
                                found.group().charAt(0)));
    }
}
