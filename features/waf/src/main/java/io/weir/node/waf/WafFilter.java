package io.weir.node.waf;

import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.Routing;
import io.weir.node.state.RuleMatches;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.AcceptHeader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a request, has an engine check it, and acts on the verdict. */
final class WafFilter implements Filter, CoreContext.RecordObserver {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final String PAGE = """
            <!DOCTYPE html>
            <html lang="en">
            <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>Request denied</title></head>
            <body><h1>Request denied</h1>
            <p>The firewall of this site has denied your request. If that is a mistake, give this id to its operator: <code>%s</code></p></body>
            </html>
            """;
    private static final Problem UNAVAILABLE =
            Problem.of(503, "waf-unavailable", "The firewall could not check the request");
    private static final Problem TOO_LARGE = Problem.of(413, "body-too-large", "The request body is too large");
    private static final Problem GRPC = Problem.of(415, "unsupported-media-type", "The firewall does not allow gRPC");
    private static final Pattern UNSAFE_IN_URL = Pattern.compile("[^!-~]");

    final WafPolicy policy;
    private final List<Variant> variants;
    private final Map<Integer, RuleSet.Rule> rules;
    private final boolean readsBodies;
    private final Firewall firewall;
    private final EnginePool pool;

    /** The policy with the exclusions of one place, and its rules. */
    private record Variant(WafPolicy.Place place, WafPolicy policy, RuleSet rules) {}

    /** Blocks until the rules are loaded. */
    WafFilter(WafPolicy policy, Function<WafPolicy, RuleSet> reader, Firewall firewall) {
        this.policy = policy;
        this.firewall = firewall;
        variants = policy.places().stream()
                .map(place -> new Variant(place, policy.at(place), reader.apply(policy.at(place))))
                .toList();
        RuleSet any = variants.getFirst().rules();
        rules = any.rules().collect(Collectors.toMap(RuleSet.Rule::id, rule -> rule, (first, _) -> first));
        readsBodies = policy.maxBody() > 0 && any.readsRequestBodies();
        pool = firewall.pool();
        variants.forEach(variant -> pool.prepare(variant.policy(), variant.rules()));
        firewall.compiled(policy, any);
    }

    /** A backend gets the normalised path or the one that was sent, so an exclusion must cover both. */
    private Variant variant(CoreContext exchange) {
        for (int i = 0; i < variants.size() - 1; i++) {
            WafPolicy.Place place = variants.get(i).place();
            if ((place.route().isEmpty()
                            || place.route().equals(exchange.route().name()))
                    && WafPolicy.covers(place.path(), exchange.head().forwardedPath())
                    && WafPolicy.covers(place.path(), exchange.head().sentPath())) {
                return variants.get(i);
            }
        }
        return variants.getLast();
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
        Variant variant = variant(exchange);
        pool.submit(new Check(
                variant.policy(),
                variant.rules(),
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
                new RuleMatches(verdict.kind() == Verdict.Kind.DENIED, verdict.outcome(policy), matchesOf(verdict)));
        if (!policy.blocks() && DryRun.of(exchange) == null) {
            exchange.onRecord(this);
        }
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
        if (verdict.kind() == Verdict.Kind.DENIED && isFromBrowser(exchange)) {
            // A client may have chosen the id.
            String id = exchange.requestId().replaceAll("[^\\w.:-]", "");
            exchange.attach(new Routing.ErrorPage(
                    "text/html; charset=utf-8", PAGE.formatted(id).getBytes(StandardCharsets.UTF_8)));
        }
        return exchange.deny(problem);
    }

    /** Java's own client names HTML first too, but not XHTML. */
    private static boolean isFromBrowser(CoreContext exchange) {
        String accept = exchange.head().joined(ACCEPT, ",");
        return accept != null
                && (accept.equals("text/html")
                        || AcceptHeader.names(accept, "text/html")
                                && AcceptHeader.names(accept, "application/xhtml+xml"));
    }

    /** With the messages of the rules. The engine has the texts as bytes. */
    List<RuleMatches.Match> matchesOf(Verdict verdict) {
        return verdict.matches().stream()
                .map(match -> {
                    RuleSet.Rule rule = rules.get(match.rule());
                    return new RuleMatches.Match(
                            match.rule(), fromUtf8(match.variable()), rule == null ? "" : fromUtf8(rule.message()));
                })
                .toList();
    }

    private static String fromUtf8(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    @Override
    public void recorded(CoreContext exchange, ExchangeRecord record) {
        RuleMatches found = record.ruleMatches;
        if (found == null) {
            return;
        }
        // A response of the cache or of a folder is as good as one of the backend.
        boolean accepted = record.status > 0 && record.status < 400 && record.problemType == null;
        String route = exchange.route().name();
        boolean tooLarge = found.outcome().equals("too-large");
        List<FalseAlarms.Match> matches = !found.attack()
                ? tooLarge ? List.of(FalseAlarms.Match.ofOversize(policy, route)) : List.of()
                : found.matches().stream()
                        .flatMap(match -> {
                            RuleSet.Rule rule = rules.get(match.rule());
                            return rule == null || rule.readsScores()
                                    ? Stream.empty()
                                    : Stream.of(FalseAlarms.Match.of(policy, route, match, rule));
                        })
                        .distinct()
                        .toList();
        firewall.observe(
                new FalseAlarms.Request(Requests.client(exchange), found.attack() || tooLarge, accepted, matches));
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
                            matches.matches().stream().map(WafFilter::describe))
                    .collect(Collectors.joining("; ")));
        }
    }

    private static String describe(RuleMatches.Match match) {
        return "rule " + match.rule() + (match.variable().isEmpty() ? "" : " in " + match.variable())
                + (match.message().isEmpty() ? "" : ": " + match.message());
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
