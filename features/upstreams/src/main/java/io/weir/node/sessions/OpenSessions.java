package io.weir.node.sessions;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The requests of one loop that have a session, which must not expire before they end. A timer runs only while there are any. */
final class OpenSessions {
    /** Half of the shortest idle time. */
    private static final long INTERVAL_MILLIS = 500;

    private static final ThreadLocal<OpenSessions> OF_LOOP = ThreadLocal.withInitial(OpenSessions::new);

    private final List<SessionWatch> open = new ArrayList<>();
    private boolean hasTimer;

    static OpenSessions ofLoop() {
        return OF_LOOP.get();
    }

    void add(SessionWatch request, Executor loop) {
        request.position = open.size();
        open.add(request);
        if (!hasTimer) {
            hasTimer = true;
            visitLater(loop);
        }
    }

    void remove(SessionWatch request) {
        if (request.position >= 0) {
            SessionWatch last = open.removeLast();
            if (request.position < open.size()) {
                last.position = request.position;
                open.set(last.position, last);
            }
            request.position = -1;
        }
    }

    private void visitLater(Executor loop) {
        CompletableFuture.delayedExecutor(INTERVAL_MILLIS, TimeUnit.MILLISECONDS, loop)
                .execute(() -> {
                    long now = System.nanoTime();
                    for (SessionWatch request : open) {
                        request.keepAlive(now);
                    }
                    hasTimer = !open.isEmpty();
                    if (hasTimer) {
                        visitLater(loop);
                    }
                });
    }
}
