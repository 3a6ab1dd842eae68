package io.weir.node.dataplane.exchange;

import io.weir.policy.api.BodyTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translations of one body behind one another, of an answer or of a request. Whom the body is for pulls: nothing is translated
 * that is not taken yet. Only on its loop.
 */
final class TranslationChain {
    private static final Logger LOG = LoggerFactory.getLogger(TranslationChain.class);

    /** Others wait for the loop meanwhile. */
    private static final long TURN_NANOS = 1_000_000;

    private final Executor loop;
    private final Outlet outlet;

    /** The first speaks to the outlet, the last is told what comes. */
    private final TranslationStage[] stages;

    private @Nullable Problem refusal;
    private boolean running;
    private boolean scheduled;
    private boolean cut;
    private boolean closed;

    /** Whom the body is for. */
    interface Outlet {
        /** Whether more is of use now; who says no calls {@link #run} when it is again. */
        boolean takesMore();

        /** An answer's; valid during the call only. */
        void head(ParsedResponse said);

        void body(byte[] bytes);

        void end(byte[] trailers);

        /** Another piece of work is done: what has gathered may be much. */
        void relieve();

        /** All is done that can be for now. */
        void conclude();
    }

    /** @param translations the first is nearest to the outlet */
    TranslationChain(
            Executor loop,
            Outlet outlet,
            List<? extends Supplier<? extends BodyTranslation<? super TranslationStage>>> translations) {
        this.loop = loop;
        this.outlet = outlet;
        stages = new TranslationStage[translations.size()];
        TranslationStage next = null;
        for (int i = 0; i < stages.length; i++) {
            next = new TranslationStage(this, translations.get(i).get(), next);
            stages[i] = next;
        }
    }

    Executor loop() {
        return loop;
    }

    Outlet outlet() {
        return outlet;
    }

    /** Tells an answer's head at once, and lets nobody go on yet. */
    void tellHead(ParsedResponse head) {
        running = true;
        try {
            stages[stages.length - 1].tellHead(head);
        } catch (RuntimeException e) {
            failed(e);
        }
        running = false;
    }

    /** More of the body; {@link #run} has to follow. */
    void give(byte[] data) {
        stages[stages.length - 1].give(data);
    }

    /** There is no more of it. */
    void giveEnd(byte[] trailers) {
        stages[stages.length - 1].giveEnd(trailers);
    }

    /** Lets the translations do what they can now, after {@code first}. */
    void run(@Nullable Runnable first) {
        if (closed || running) {
            return;
        }
        running = true;
        try {
            if (first != null) {
                first.run();
            }
            if (!scheduled) {
                translate();
            }
        } catch (RuntimeException e) {
            failed(e);
        }
        running = false;
        if (!closed) {
            outlet.conclude();
        }
    }

    private void failed(RuntimeException e) {
        LOG.error("a translation of a body failed", e);
        cut = true;
    }

    private void translate() {
        long until = System.nanoTime() + TURN_NANOS;
        while (!closed && !cut && outlet.takesMore() && step()) {
            outlet.relieve();
            if (System.nanoTime() - until > 0 && hasWork()) {
                scheduled = true;
                loop.execute(this::nextTurn);
                return;
            }
        }
    }

    private void nextTurn() {
        scheduled = false;
        run(null);
    }

    /** What is nearest to the outlet goes first: so nothing gathers between translations. */
    private boolean step() {
        for (TranslationStage stage : stages) {
            if (stage.waits()) {
                return false;
            }
            if (stage.step()) {
                return true;
            }
        }
        return false;
    }

    /** Whether something was given that has not been translated. */
    boolean hasWork() {
        for (TranslationStage stage : stages) {
            if (stage.hasWork()) {
                return true;
            }
        }
        return false;
    }

    /** Whether what comes next depends on work elsewhere alone. */
    boolean waits() {
        for (TranslationStage stage : stages) {
            if (stage.waits()) {
                return true;
            }
        }
        return false;
    }

    /** Whether one of them has ended what it says, so that the rest of what comes is of no use. */
    boolean isSaid() {
        for (TranslationStage stage : stages) {
            if (stage.isOver()) {
                return true;
            }
        }
        return false;
    }

    /** Whether everything behind the head can go through without being looked at. */
    boolean isAsIs() {
        for (TranslationStage stage : stages) {
            if (!stage.isAsIs()) {
                return false;
            }
        }
        return !cut;
    }

    /** The body cannot be completed. */
    void cut(@Nullable Problem problem) {
        cut = true;
        refusal = refusal == null ? problem : refusal;
    }

    boolean isCut() {
        return cut;
    }

    /** Why, if somebody has said so. */
    @Nullable
    Problem refusal() {
        return refusal;
    }

    boolean isClosed() {
        return closed;
    }

    /** Nothing more comes, whatever became of it. */
    void close() {
        if (!closed) {
            closed = true;
            for (TranslationStage stage : stages) {
                stage.close();
            }
        }
    }
}
