package io.weir.node.fault;

import io.weir.config.parse.Units;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The policy {@code fault}. */
final class FaultFilter implements Filter {
    private final FaultPolicy policy;
    private final @Nullable Problem problem;
    private final @Nullable GrpcCode code;

    FaultFilter(FaultPolicy policy) {
        this.policy = policy;
        problem = policy.abort()
                .map(abort -> Problem.of(abort.status(), "fault-injected", "Injected fault"))
                .orElse(null);
        code = policy.abort().flatMap(FaultPolicy.Abort::code).orElse(null);
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        if (ThreadLocalRandom.current().nextDouble() >= policy.share()) {
            return Outcome.CONTINUE;
        }
        CoreContext exchange = CoreContext.of(context);
        return policy.delay().isZero()
                ? abort(exchange)
                : exchange.injectDelay(policy.delay().toNanos(), () -> exchange.resume(abort(exchange)));
    }

    private Outcome abort(CoreContext exchange) {
        return problem == null ? Outcome.CONTINUE : exchange.injectAbort(problem, code);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        List<String> effects = new ArrayList<>();
        if (!policy.delay().isZero()) {
            effects.add("wait " + Units.duration(policy.delay()));
        }
        if (problem != null) {
            effects.add("get " + (code == null ? String.valueOf(problem.status()) : code.name()));
        }
        note.accept(Units.share(policy.share()) + " of the requests " + String.join(" and ", effects));
        return policy.share() == 1 ? abort(CoreContext.of(exchange)) : Outcome.CONTINUE;
    }
}
