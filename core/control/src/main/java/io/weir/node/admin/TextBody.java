package io.weir.node.admin;

import static io.weir.node.support.Waits.await;

import io.weir.protocol.text.SavedText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Reads the body of a request as text, bounded in size and time. Blocks. */
public final class TextBody {
    public static final long MAX_BYTES = 16 * 1024 * 1024;
    private static final Duration BOUND = Duration.ofSeconds(30);

    private TextBody() {}

    /** @throws AdminException if the body is too large or not UTF-8 */
    public static String read(HttpRequest request, ActorSystem<?> system) {
        return read(request, system, MAX_BYTES);
    }

    /** Reads with a custom size limit. */
    public static String read(HttpRequest request, ActorSystem<?> system, long max) {
        return text(bytes(request, system, max));
    }

    /** For a body that is stored as it is, where no parser would notice that it is a form, compressed or incomplete. */
    public static void requireWholeValue(HttpRequest request) {
        if (request.entity().getContentType().mediaType().isMultipart()) {
            throw AdminException.badRequest(
                    "Content-Type",
                    "The body is a form. Nothing was changed.",
                    "the value itself, as curl --data-binary sends it");
        }
        if (request.getHeader("Content-Encoding")
                .filter(coding -> !coding.value().equalsIgnoreCase("identity"))
                .isPresent()) {
            throw AdminException.badRequest(
                    "Content-Encoding", "The body is encoded. Nothing was changed.", "the value itself");
        }
        if (request.getHeader("Content-Range").isPresent()) { // RFC 9110 §14.5
            throw AdminException.badRequest(
                    "Content-Range", "The body is partial. Nothing was changed.", "the whole value");
        }
    }

    /** Reads without decoding. The part beyond the limit is read and dropped, for the reason given at {@link #discard}. */
    public static ByteString bytes(HttpRequest request, ActorSystem<?> system, long max) {
        if (request.entity().getContentLengthOption().orElse(0) > max) {
            boolean waitsForPermission = request.getHeader("Expect").isPresent();
            if (!waitsForPermission) {
                await(discard(request, system));
            }
            throw tooLarge(max);
        }
        // Reading it as a stream would cost more than the rest of a small request.
        if (request.entity() instanceof HttpEntity.Strict whole) {
            return whole.getData();
        }
        ByteString body = await(chunks(request)
                .runFold(
                        ByteString.emptyByteString(),
                        (kept, more) -> kept.size() > max ? kept : kept.concat(more),
                        system));
        if (body.size() > max) {
            throw tooLarge(max);
        }
        return body;
    }

    /**
     * Completes when a body that nobody reads has arrived, or the time for it is over. Pekko closes the connection after an earlier
     * response, and a client that is still sending then gets a reset instead of that response. Never completes exceptionally.
     */
    static CompletionStage<Void> discard(HttpRequest request, ActorSystem<?> system) {
        if (request.entity().isKnownEmpty() || request.entity().isStrict()) {
            return CompletableFuture.completedFuture(null);
        }
        return chunks(request).runWith(Sink.ignore(), system).handle((_, _) -> null);
    }

    private static Source<ByteString, ?> chunks(HttpRequest request) {
        return request.entity().withoutSizeLimit().getDataBytes().completionTimeout(BOUND);
    }

    private static String text(ByteString body) {
        try {
            return SavedText.decode(body.toArrayUnsafe());
        } catch (SavedText.NotTextException e) {
            throw AdminException.badRequest("body", "In the body, " + e.getMessage() + ".", "text in UTF-8");
        }
    }

    private static AdminException tooLarge(long max) {
        return AdminException.of(413, "content-too-large", "The body is too large", "The limit is " + max + " bytes.");
    }
}
