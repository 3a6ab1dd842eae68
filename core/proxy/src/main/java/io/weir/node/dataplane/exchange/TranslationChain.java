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
 * A pipeline of translations for one request or response body. Pull-based: nothing is translated until the consumer can
 * accept it. Confined to its loop.
 */
final class TranslationChain {
    private static final Logger LOG = LoggerFactory.getLogger(TranslationChain.class);

    /** The time slice, after which the chain yields the event loop. */
    private static final long TIME_SLICE_NANOS = 1_000_000;

    private final Executor loop;
    private final Outlet outlet;

    /** The first writes to the outlet; the last receives the input. */
    private final TranslationStage[] stages;

    private @Nullable Problem refusal;
    private boolean running;
    private boolean scheduled;
    private boolean abort;
    private boolean closed;

    /** The consumer of the output. */
    interface Outlet {
        /** Whether it accepts more now. If not, it calls {@link #run} once it does. */
        boolean takesMore();

        /** Receives a response head, valid only during the call. */
        void head(ParsedResponse said);

        void body(byte[] bytes);

        void end(byte[] trailers);

        /** Called after each step, to flush output if much has accumulated. */
        void flush();

        /** Called when no more progress is possible for now. */
        void onIdle();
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

    /** Delivers a response head immediately, without running the chain further. */
    void deliverHead(ParsedResponse head) {
        running = true;
        try {
            stages[stages.length - 1].deliverHead(head);
        } catch (RuntimeException e) {
            failed(e);
        }
        running = false;
    }

    /** Queues body data; call {@link #run} afterwards. */
    void feed(byte[] data) {
        stages[stages.length - 1].feed(data);
    }

    /** Queues the end of the body. */
    void feedEnd(byte[] trailers) {
        stages[stages.length - 1].feedEnd(trailers);
    }

    /** Runs {@code first}, then the translations as far as possible. */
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
            outlet.onIdle();
        }
    }

    private void failed(RuntimeException e) {
        LOG.error("a translation of a body failed", e);
        abort = true;
    }

    private void translate() {
        long until = System.nanoTime() + TIME_SLICE_NANOS;
        while (!closed && !abort && outlet.takesMore() && step()) {
            outlet.flush();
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

    /** Stages nearest the outlet run first, so that data does not accumulate between them. */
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

    /** Whether any input is still untranslated. */
    boolean hasWork() {
        for (TranslationStage stage : stages) {
            if (stage.hasWork()) {
                return true;
            }
        }
        return false;
    }

    /** Whether progress depends only on asynchronous work. */
    boolean waits() {
        for (TranslationStage stage : stages) {
            if (stage.waits()) {
                return true;
            }
        }
        return false;
    }

    /** Whether a stage has ended its output, so that the remaining input is not needed. */
    boolean hasEndedOutput() {
        for (TranslationStage stage : stages) {
            if (stage.isOver()) {
                return true;
            }
        }
        return false;
    }

    /** Whether everything after the head can pass through unchanged. */
    boolean isAsIs() {
        for (TranslationStage stage : stages) {
            if (!stage.isAsIs()) {
                return false;
            }
        }
        return !abort;
    }

    /** Aborts the body. */
    void abort(@Nullable Problem problem) {
        abort = true;
        refusal = refusal == null ? problem : refusal;
    }

    boolean isAborted() {
        return abort;
    }

    /** The reason for aborting, if one was given. */
    @Nullable
    Problem refusal() {
        return refusal;
    }

    boolean isClosed() {
        return closed;
    }

    /** Closes all stages, whatever the outcome. */
    void close() {
        if (!closed) {
            closed = true;
            for (TranslationStage stage : stages) {
                stage.close();
            }
        }
    }
}
