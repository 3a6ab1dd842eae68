package io.weir.node.files;

import io.weir.config.model.ContentCoding;
import io.weir.config.model.Route.Action;
import io.weir.config.model.StaticFiles;
import io.weir.node.compression.AcceptEncoding;
import io.weir.node.compression.CompressFilter;
import io.weir.node.files.decide.FileHead;
import io.weir.node.files.decide.FilePaths;
import io.weir.node.state.CoreContext;
import io.weir.node.state.UnservedFiles;
import io.weir.node.support.Daemons;
import io.weir.node.support.Parallelism;
import io.weir.policy.api.Blame;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StreamingResponse;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Responds with a file, or passes the request on to the route's upstream. The disk is read by other threads. */
public final class FilesFilter implements Filter {
    private static final HeaderName ACCEPT_ENCODING = HeaderName.of("accept-encoding");
    private static final Problem BUSY = Problem.of(503, "disk-busy", "Too many requests wait for the disk");
    private static final Problem GUARDED = Problem.of(400, "ambiguous-path", "Ambiguous path")
            .withDetail("This path leads to a file whose own path has stricter policies.");

    private static final int THREADS = Math.max(4, Parallelism.ofProcess().cores());

    /** Not the workers of policies, because a disk can hang. Each transfer has one task at most. */
    private static final ThreadPoolExecutor DISK = new ThreadPoolExecutor(
            THREADS, THREADS, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("weir-files"));

    /** Leaves a thread to the transfers. */
    private static final BoundedWork LOOKUPS = new BoundedWork(DISK, THREADS - 1, 10_000);

    static {
        DISK.allowCoreThreadTimeOut(true);
    }

    private final Path root;
    private final Site site;
    private final boolean hasRegex;
    private final List<ContentCoding> codings;

    /** Null if the route forwards what is no file. */
    private final @Nullable Problem missing;

    /**
     * @param hasRegex whether the route matches paths by a regex
     * @param compress the route's policy, if it has one
     */
    public FilesFilter(
            Path root,
            UnservedFiles unserved,
            StaticFiles settings,
            boolean hasRegex,
            Action fallback,
            @Nullable CompressFilter compress,
            InstantSource clock) {
        this.root = root;
        this.hasRegex = hasRegex;
        site = new Site(root, unserved, settings, compress, clock);
        codings = site.codings();
        missing =
                fallback instanceof Action.Respond fixed ? Problem.of(fixed.status(), "no-file", "No such file") : null;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Method method = exchange.head().method();
        if (method != Method.GET && method != Method.HEAD || exchange.isUpgrade()) {
            if (missing == null) {
                return Outcome.CONTINUE;
            }
            exchange.response().addHeader("Allow", "GET, HEAD");
            return exchange.deny(Problem.METHOD_NOT_ALLOWED);
        }
        String accepted = codings.isEmpty() ? null : exchange.head().joined(ACCEPT_ENCODING, ",");
        String path = exchange.request().path();
        FileCache.Key key = new FileCache.Key(
                site,
                path,
                slash(exchange, path),
                accepted == null ? List.of() : AcceptEncoding.rank(accepted, codings));
        FileCache.Entry known = FileCache.get(key);
        if (known != null
                && known.isUsable(exchange.nowNanos())
                && (!(known.found() instanceof Found.InMemory file)
                        || file.content().retain())) {
            return respond(exchange, known.found());
        }
        return LOOKUPS.trySubmit(() -> site.find(key), exchange.loop(), found -> resume(exchange, found))
                ? Outcome.WAIT
                : exchange.deny(BUSY);
    }

    private FileCache.Slash slash(FilterContext exchange, String rewritten) {
        RequestHead head = exchange.head();
        if (head.buffer()[head.pathEnd() - 1] == '/') {
            return FileCache.Slash.PRESENT;
        }
        // A regex may not match the path with a slash.
        return exchange.match().rest() == head.pathEnd() && (!hasRegex || rewritten.equals("/"))
                ? FileCache.Slash.MISSING
                : FileCache.Slash.AS_REWRITTEN;
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        note.accept("looks for " + exchange.request().path() + " below " + root);
        return onRequest(exchange);
    }

    private void resume(FilterContext exchange, Found found) {
        if (!(found instanceof Found.Open file)) {
            exchange.resume(respond(exchange, found));
            return;
        }
        FileHead.Response response = file.head().respond(exchange.head(), isGet(exchange));
        FileBody body = new FileBody(file.content(), response.start(), isGet(exchange) ? response.length() : 0, DISK);
        if (isGuarded(exchange, file.head())) {
            exchange.resume(exchange.deny(GUARDED));
        } else {
            exchange.response().serve(new StreamingResponse(response.head(), body));
            exchange.resume(Outcome.RESPONDED);
        }
        body.closeIfUnused();
    }

    private Outcome respond(FilterContext exchange, Found found) {
        return switch (found) {
            case Found.InMemory file -> {
                if (isGuarded(exchange, file.head())) {
                    file.content().release();
                    yield exchange.deny(GUARDED);
                }
                FileHead.Response response = file.head().respond(exchange.head(), isGet(exchange));
                long length = isGet(exchange) ? response.length() : 0;
                exchange.response()
                        .serve(new ServedResponse(response.head(), file.content(), response.start(), length));
                yield Outcome.RESPONDED;
            }
            case Found.Failed failed -> exchange.deny(failed.problem());
            case Found.Open _, Found.NoFile _ -> {
                if (found == Found.NoFile.FOLDER) {
                    yield redirectToFolder(exchange);
                }
                if (found == Found.NoFile.NO_ROOT) {
                    exchange.log().blame(Blame.GATEWAY);
                }
                yield missing == null ? Outcome.CONTINUE : exchange.deny(missing);
            }
        };
    }

    /** An index, a suffix, a fallback or a sibling must not lead around the guard of a file. */
    private static boolean isGuarded(FilterContext exchange, FileHead file) {
        if (file.otherPaths().isEmpty()) {
            return false;
        }
        String sent = exchange.head()
                .text(exchange.head().pathStart(), exchange.head().pathEnd());
        return file.otherPaths().stream()
                .flatMap(path -> FilePaths.asSent(path, sent, exchange.request().path()).stream())
                .anyMatch(CoreContext.of(exchange)::guardsFile);
    }

    /** Relative links in the index need the slash. */
    private static Outcome redirectToFolder(FilterContext exchange) {
        RequestHead head = exchange.head();
        String query = head.hasQuery() ? "?" + head.text(head.queryStart(), head.queryEnd()) : "";
        exchange.response().addHeader("Location", head.text(head.pathStart(), head.pathEnd()) + "/" + query);
        exchange.response().send(301, "", new byte[0]);
        return Outcome.RESPONDED;
    }

    private static boolean isGet(FilterContext exchange) {
        return exchange.head().method() == Method.GET;
    }
}
