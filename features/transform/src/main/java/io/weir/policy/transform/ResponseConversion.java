package io.weir.policy.transform;

import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.EditableFormats;
import io.weir.policy.api.support.ProblemText;
import io.weir.policy.transform.format.BodyFault;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.PartialContent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Converts a backend response to the client's format. Buffering lets errors be reported by status. Responses already in
 * that format, or in an unknown one, pass through.
 */
final class ResponseConversion implements ResponseTranslation {
    private final ConversionPlan plan;
    private final boolean head;
    private final int maxBytes;
    private final BoundedWork workers;
    private final RequestIds ids;
    private @Nullable ConversionHead response;
    private @Nullable Conversion conversion;
    private @Nullable ByteArrayOutputStream body;
    private @Nullable StreamedBody<Response> stream;

    /** It is an error, a redirect or a 206 to which no step applies. If it cannot be converted, its status and headers matter more than its format. */
    private boolean optional;
    /** Steps hide data of such a response, so its body must not pass unless they have read it. */
    private boolean hides;
    /** The body is in no format that steps can edit. It may still turn out to be empty. */
    private boolean withheld;

    /** @param head whether the request is HEAD */
    ResponseConversion(ConversionPlan plan, boolean head, int maxBytes, BoundedWork workers, RequestIds ids) {
        this.plan = plan;
        this.head = head;
        this.maxBytes = maxBytes;
        this.workers = workers;
        this.ids = ids;
    }

    @Override
    public void onHead(ParsedResponse said, Response to) {
        ConversionHead lines = ConversionHead.of(said);
        response = lines;
        int status = lines.status();
        Conversion found = plan.conversion(lines);
        optional = found != null && (status >= 300 || status == 206) && !plan.edits(status);
        boolean unreadable =
                lines.coded() || lines.length() > maxBytes || !lines.part().isWhole();
        boolean mayBeRead = found != null || lines.part() == PartialContent.MULTIPART;
        boolean hasBody = !head && status != 204 && status != 304 && lines.length() != 0;
        hides = hasBody && plan.hides(status);
        if (!lines.part().isWhole() && mayBeRead && plan.edits(status) && !head) {
            problem(
                    TransformProblems.BAD_RESPONSE.withDetail("The response is a byte range, which cannot be edited"),
                    to);
        } else if (hides && (found == null ? !EditableFormats.isFile(lines.type()) : optional && unreadable)) {
            withheld = true;
        } else if (found == null || status == 204 && !found.acceptsEmptyBody() || optional && unreadable && !head) {
            boolean converted = status == 304 && plan.converts();
            to.passThrough(status, bytes((converted ? lines.others() : lines.same()) + plan.vary()));
        } else if (head || status == 304 && !found.acceptsEmptyBody()) {
            // Only the body would show the length that a byte range needs.
            to.head(
                    lines.part() == PartialContent.DOCUMENT ? status : 200,
                    bytes("Content-Type: " + found.contentType() + "\r\n" + lines.others() + plan.vary()));
        } else if (lines.coded()) {
            problem(
                    TransformProblems.BAD_RESPONSE.withDetail(
                            "The response has a content coding that was not requested"),
                    to);
        } else if (!optional && found.streaming().isPresent()) {
            conversion = found;
            stream = new StreamedBody<>(found.streaming().get(), maxBytes, workers, new Side());
        } else if (lines.length() > maxBytes) {
            problem(TransformProblems.TOO_LARGE, to);
        } else {
            conversion = found;
            body = new ByteArrayOutputStream(0); // grows with the data, which is what the node budgets
        }
    }

    @Override
    public void onData(byte[] data, Response to) {
        ByteArrayOutputStream all = body;
        StreamedBody<Response> pieces = stream;
        if (withheld) {
            withhold(to);
        } else if (pieces != null) {
            pieces.add(data);
        } else if (all == null) {
            to.body(data);
        } else if (all.size() + (long) data.length > maxBytes) {
            body = null;
            if (optional && hides) {
                withhold(to);
            } else if (optional) {
                beginUnchanged(all.toByteArray(), to);
                to.body(data);
            } else {
                problem(TransformProblems.TOO_LARGE, to);
            }
        } else {
            all.writeBytes(data);
        }
    }

    @Override
    public boolean processMore(Response to) {
        StreamedBody<Response> pieces = stream;
        return pieces != null && pieces.convertNext(to);
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        ByteArrayOutputStream all = body;
        ConversionHead lines = response;
        Conversion known = conversion;
        StreamedBody<Response> pieces = stream;
        if (withheld) {
            unchanged(new byte[0], trailers).send(to);
        } else if (pieces != null) {
            pieces.end(to);
        } else if (all == null || lines == null || known == null) {
            to.end(trailers);
        } else if (all.size() == 0 && !known.acceptsEmptyBody()) {
            unchanged(all.toByteArray(), trailers).send(to);
        } else {
            whole(known, all.toByteArray(), trailers, lines.status(), to);
        }
        body = null;
    }

    private void whole(Conversion known, byte[] bytes, byte[] trailers, int status, Response to) {
        Deferred<Response> asItIs = unchanged(bytes, trailers);
        try {
            Conversion.Converted result = known.tryOnLoop(bytes, status);
            if (result != null) {
                sending(result, asItIs).send(to);
                return;
            }
        } catch (BodyFault e) {
            failing(TransformProblems.ofResponse(e), asItIs).send(to);
            return;
        }
        Executor later = to.suspend();
        if (!workers.trySubmit(() -> converted(known, bytes, status, asItIs), later, result -> result.send(to))) {
            later.execute(() -> failing(TransformProblems.OVERLOADED, asItIs).send(to));
        }
    }

    private Deferred<Response> converted(Conversion known, byte[] bytes, int status, Deferred<Response> asItIs) {
        try {
            return sending(known.convert(bytes, status, false), asItIs);
        } catch (BodyFault e) {
            return failing(TransformProblems.ofResponse(e), asItIs);
        }
    }

    private Deferred<Response> sending(Conversion.Converted result, Deferred<Response> asItIs) {
        return result.isUnchanged() ? asItIs : to -> send(result, to);
    }

    private Deferred<Response> failing(Problem problem, Deferred<Response> asItIs) {
        if (!optional) {
            return to -> problem(problem, to);
        }
        return hides ? this::withhold : asItIs;
    }

    /** A success becomes an error. Any other response keeps its status and headers, and loses its body. */
    private void withhold(Response to) {
        ConversionHead lines = Objects.requireNonNull(response);
        if (lines.status() < 300) {
            problem(TransformProblems.BAD_RESPONSE.withDetail(EditableFormats.NOT_EDITABLE), to);
        } else {
            to.head(lines.status(), bytes("Content-Length: 0\r\n" + lines.others() + plan.vary()));
            to.end();
        }
    }

    private Deferred<Response> unchanged(byte[] bytes, byte[] trailers) {
        return to -> {
            beginUnchanged(bytes, to);
            to.end(trailers);
        };
    }

    private void beginUnchanged(byte[] start, Response to) {
        ConversionHead lines = Objects.requireNonNull(response);
        to.head(lines.status(), bytes(lines.same() + plan.vary()));
        to.body(start);
    }

    private void send(Conversion.Converted result, Response to) {
        ConversionHead lines = response;
        String others = lines == null ? "" : lines.others();
        String own = "Content-Type: " + result.contentType() + "\r\nContent-Length: " + result.body().length + "\r\n";
        int status = result.status();
        if (status == 206 && lines != null && lines.part() == PartialContent.ALL_BYTES) {
            if (result.body().length == 0) {
                status = 200;
            } else {
                own += "Content-Range: " + PartialContent.rangeOfAll(result.body().length) + "\r\n";
            }
        }
        to.head(status, bytes(own + others + plan.vary()));
        to.body(result.body());
        to.end();
    }

    /** Callbacks for a streamed conversion. */
    private final class Side implements StreamedBody.Side<Response> {
        @Override
        public void begin(Response to) {
            ConversionHead lines = response;
            Conversion known = conversion;
            if (lines != null && known != null) {
                String type = "Content-Type: " + known.contentType() + "\r\n";
                to.head(lines.status(), bytes(type + lines.others() + plan.vary()));
            }
        }

        @Override
        public Problem problem(BodyFault fault) {
            return TransformProblems.ofResponse(fault);
        }

        /** Once output has started, an error can no longer change the status. */
        @Override
        public void refuse(Problem problem, boolean begun, Response to) {
            if (begun) {
                to.abort();
            } else {
                ResponseConversion.this.problem(problem, to);
            }
        }
    }

    private void problem(Problem problem, Response to) {
        byte[] json = ProblemText.json(problem, ids);
        to.head(
                problem.status(),
                bytes("Content-Type: application/problem+json\r\nContent-Length: " + json.length + "\r\n"
                        + plan.vary()));
        to.body(json);
        to.end();
    }

    private static byte[] bytes(String lines) {
        return lines.getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * The parts of a response head that a conversion needs.
     *
     * @param type the raw {@code Content-Type}; empty if absent or repeated
     * @param coded whether the body has a content coding
     * @param length -1 if unknown
     * @param same all end-to-end header lines, including the length
     * @param others the lines valid for any representation, with a strong validator weakened
     */
    record ConversionHead(
            int status, String type, boolean coded, long length, PartialContent part, String same, String others) {
        /** Headers that describe the original bytes (RFC 9110 §8, RFC 9530). */
        private static final Set<String> CONTENT_HEADERS = Set.of(
                "content-type",
                "content-length",
                "content-encoding",
                "content-md5",
                "content-digest",
                "repr-digest",
                "digest",
                "accept-ranges",
                "trailer");

        static ConversionHead of(ParsedResponse head) {
            Reading reading = new Reading(head.status() == 206);
            ResponseHeaderLines.forEachEndToEnd(head, reading::field);
            String type = MediaType.ofResponse(reading.type);
            return new ConversionHead(
                    head.status(),
                    type,
                    reading.coded,
                    head.headers().contentLength(),
                    PartialContent.of(head.status(), type, reading.byteRange),
                    reading.same.toString(),
                    reading.others.toString());
        }

        private static final class Reading {
            private final StringBuilder same = new StringBuilder(256);
            private final StringBuilder others = new StringBuilder(256);
            private String type = "";
            private boolean coded;
            private final boolean isPartial;
            private @Nullable String byteRange;

            Reading(boolean isPartial) {
                this.isPartial = isPartial;
            }

            void field(String name, String value) {
                String lower = name.toLowerCase(Locale.ROOT);
                if (lower.equals("content-type")) {
                    type = type.isEmpty() ? value : type + ", " + value;
                } else if (lower.equals("content-encoding")) {
                    coded |= !value.equalsIgnoreCase("identity");
                }
                same.append(name).append(": ").append(value).append("\r\n");
                if (isPartial && lower.equals("content-range") && PartialContent.countsBytes(value)) {
                    byteRange = value;
                } else if (!CONTENT_HEADERS.contains(lower)) {
                    others.append(name)
                            .append(": ")
                            .append(lower.equals("etag") ? EntityTags.weaken(value) : value)
                            .append("\r\n");
                }
            }
        }
    }

    /** Decides how the response to one request is converted. */
    interface ConversionPlan {
        /** The conversion for this head; null passes the response through. */
        @Nullable
        Conversion conversion(ConversionHead head);

        /** Whether the body of this response is read. */
        default boolean reads(ParsedResponse head) {
            return conversion(ConversionHead.of(head)) != null;
        }

        /** Whether successful responses of the expected type are converted. */
        boolean converts();

        /** Whether a step applies to responses with this status. */
        boolean edits(int status);

        /** Whether a step keeps data of responses with this status from the client. */
        default boolean hides(int status) {
            return false;
        }

        /** The Vary line for every response; may be empty. */
        String vary();
    }
}
