package io.weir.node.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Responses that stay open. */
public final class AdminStreams {
    private static final Duration RECHECK = Duration.ofSeconds(1);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

    private AdminStreams() {}

    /** Server-sent events of one type, with JSON as data. */
    public static HttpResponse events(String type, Source<?, ?> values) {
        Source<ByteString, ?> lines = values.map(
                        value -> "event: " + type + "\ndata: " + AdminResponses.write(value) + "\n\n")
                .keepAlive(KEEP_ALIVE, () -> ":\n\n")
                .map(ByteString::fromString);
        return HttpResponse.create()
                .withEntity(HttpEntities.createChunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), lines))
                .addHeader(AdminResponses.header("Cache-Control", "no-store"))
                .addHeader(AdminResponses.header("X-Accel-Buffering", "no"));
    }

    /** Ends a chunked response when its caller has lost access. {@link AdminRequestHandler} applies this to all routes. */
    static HttpResponse whileAllowed(HttpResponse response, Supplier<CompletionStage<Boolean>> allowed) {
        if (!response.entity().isChunked()) {
            return response;
        }
        Source<ByteString, ?> access = Source.tick(RECHECK, RECHECK, allowed)
                .mapAsync(1, check -> check.get().exceptionally(_ -> false))
                .takeWhile(Boolean::booleanValue)
                .mapConcat(_ -> List.<ByteString>of());
        // Not transformEntityDataBytes, which would wait for the trailer of the endless body.
        return response.withEntity(HttpEntities.createChunked(
                response.entity().getContentType(),
                response.entity().getDataBytes().merge(access, true)));
    }
}
