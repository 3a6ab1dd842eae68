package io.weir.node.versions;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import io.weir.config.adapt.JsonBody;
import io.weir.config.json.BoundedJsonParser;
import io.weir.config.model.Api;
import io.weir.node.rewrite.ResponseHeaders;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.EditableFormats;
import io.weir.policy.api.support.ProblemText;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.PartialContent;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Translates a response from the backend's version to the client's. JSON bodies that rules need are buffered; all
 * others are streamed.
 */
final class AdaptedResponse implements ResponseTranslation {
    private static final Problem BAD_RESPONSE = Problem.of(502, "bad-answer", "Invalid upstream response");

    private final AdaptedVersion version;
    private final List<VersionOperation> operations;
    private final String host;
    private final boolean toHead;
    private final RequestIds ids;
    private final BoundedWork workers;
    private ResponseHeaders fields = new ResponseHeaders();
    private int status;
    private PartialContent part = PartialContent.DOCUMENT;
    private String charset = "";
    /** Null when not buffering. */
    private @Nullable ByteArrayOutputStream body;
    /** Rules drop members, and the body is no JSON. It may still turn out to be empty. */
    private boolean withheld;

    /**
     * @param operations the request's operation in each version
     * @param host as sent by the client
     * @param toHead whether the request was a HEAD
     */
    AdaptedResponse(
            AdaptedVersion version,
            List<VersionOperation> operations,
            String host,
            boolean toHead,
            RequestIds ids,
            BoundedWork workers) {
        this.version = version;
        this.operations = operations;
        this.host = host;
        this.toHead = toHead;
        this.ids = ids;
        this.workers = workers;
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        status = head.status();
        fields = ResponseHeaders.of(head);
        rewriteVersionHeaders();
        MediaType json = jsonType(fields.value("content-type"));
        if (status == 206) {
            part = PartialContent.of(status, fields.value("content-type"), fields.value("content-range"));
        }
        boolean adapts = version.chain().readsResponse(operations, status)
                && (json != null || status == 304 || part == PartialContent.MULTIPART);
        if (adapts && (toHead || status == 304)) {
            fields.onBodyReplaced(); // the body that they describe may be changed
            if (part != PartialContent.DOCUMENT) {
                fields.remove("content-range");
                status = 200;
            }
        }
        withheld = json == null
                && !toHead
                && !isBodiless(status)
                && version.chain().hides(operations, status)
                && !EditableFormats.isFile(Objects.requireNonNullElse(fields.value("content-type"), ""));
        if (withheld) {
            return;
        }
        if (!adapts || toHead || isBodiless(status)) {
            pass(to);
        } else if (json == null || !part.isWhole()) {
            bad("The response is a byte range, which cannot be adapted", to);
        } else if (isCoded()) {
            bad("The response has a content coding that was not requested", to);
        } else if (head.headers().contentLength() > version.maxBytes()) {
            tooLarge(to);
        } else {
            charset = json.charset();
            body = new ByteArrayOutputStream();
        }
    }

    /** Whether rules read the body of this response. */
    static boolean reads(AdaptedVersion version, List<VersionOperation> operations, ParsedResponse head) {
        return version.chain().readsResponse(operations, head.status())
                && jsonType(ResponseHeaderLines.of(head).joined("content-type")) != null;
    }

    /** Rewrites version references in headers to the client's version. */
    private void rewriteVersionHeaders() {
        for (String name : new String[] {"Location", "Content-Location", "Link", "Refresh"}) {
            String address = fields.value(name);
            String own = address == null
                    ? null
                    : LocationRewriter.mapUrls(
                            name.toLowerCase(Locale.ROOT),
                            address,
                            url -> version.naming().location(url, host));
            if (own != null && !own.equals(address)) {
                fields.set(name, own);
            }
        }
        String type = version.naming().by() == Api.By.MEDIA_TYPE ? fields.value("content-type") : null;
        if (type != null) {
            fields.set("Content-Type", version.naming().clientMediaTypes(type));
        }
        if (version.naming().by() == Api.By.HEADER) {
            String named = fields.value(version.naming().name());
            if (version.naming().backendVersion().equals(named)) {
                fields.set(version.naming().name(), version.naming().clientVersion());
            }
        }
    }

    /** Null unless the type is that of a JSON text. */
    static @Nullable MediaType jsonType(@Nullable String field) {
        MediaType type = field == null ? null : MediaType.parse(MediaType.ofResponse(field));
        return type != null && type.namesJson() ? type : null;
    }

    private boolean isCoded() {
        String coding = fields.value("content-encoding");
        return coding != null && !coding.toLowerCase(Locale.ROOT).equals("identity");
    }

    /** Sends the adapted head and passes the body through. */
    private void pass(Response to) {
        AdaptedMessage message = AdaptedMessage.response(operations, status, fields::value, null);
        try {
            version.chain().response(message);
        } catch (AdaptationException e) {
            bad(e.reason(), to);
            return;
        }
        take(message);
        if (isBodiless(message.status()) == isBodiless(status)) {
            to.passThrough(message.status(), fields.bytes());
        } else {
            empty(message.status(), to);
        }
    }

    private static boolean isBodiless(int status) {
        return status == 204 || status == 205 || status == 304;
    }

    /** Responds without a body, whatever the backend declared. */
    private void empty(int newStatus, Response to) {
        if (isBodiless(newStatus)) {
            fields.remove("content-length");
        } else {
            fields.set("Content-Length", "0");
        }
        to.head(newStatus, fields.bytes());
        to.end();
    }

    private void take(AdaptedMessage message) {
        message.fields()
                .forEach((name, value) ->
                        value.ifPresentOrElse(text -> fields.set(name, text), () -> fields.remove(name)));
    }

    @Override
    public void onData(byte[] data, Response to) {
        if (withheld) {
            withhold(to);
        }
        ByteArrayOutputStream kept = body;
        if (kept == null) {
            return; // the response has ended
        }
        if (kept.size() + data.length > version.maxBytes()) {
            body = null;
            tooLarge(to);
        } else {
            kept.writeBytes(data);
        }
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        ByteArrayOutputStream kept = body;
        byte[] bytes = kept == null ? new byte[0] : kept.toByteArray();
        if (bytes.length == 0) {
            withoutBody(to);
        } else if (bytes.length <= version.smallBytes()) {
            adapted(bytes).send(to);
        } else {
            Executor later = to.suspend();
            if (!workers.trySubmit(() -> adapted(bytes), later, adapted -> adapted.send(to))) {
                later.execute(() -> problem(AdaptFilter.OVERLOADED, to));
            }
        }
    }

    private void withoutBody(Response to) {
        AdaptedMessage message = AdaptedMessage.response(operations, status, fields::value, null);
        try {
            version.chain().response(message);
            take(message);
            empty(message.status(), to);
        } catch (AdaptationException e) {
            bad(e.reason(), to);
        }
    }

    /** A success becomes an error. Any other response keeps its status and headers, and loses its body. */
    private void withhold(Response to) {
        if (status < 300) {
            bad(EditableFormats.NOT_EDITABLE, to);
        } else {
            fields.onBodyReplaced();
            fields.remove("content-type");
            fields.remove("content-encoding");
            withoutBody(to);
        }
    }

    private Deferred<Response> adapted(byte[] bytes) {
        byte[] text = Charsets.toUtf8(bytes, charset);
        BoundedJsonParser.Result read =
                text == null ? null : BoundedJsonParser.readAsWritten(text, AdaptedVersion.LIMITS);
        JsonNode tree = read == null ? null : read.tree();
        Problem refused = read == null ? BoundedJsonParser.NOT_IN_CHARSET : read.refused();
        // An error or a redirect that only claims to be JSON passes like any other that is none. What a lenient client
        // could parse must not pass without the rules.
        if (refused != null && (status < 300 || beginsLikeJson(bytes))) {
            return to -> bad(reason(refused), to);
        }
        if (refused != null && version.chain().hides(operations, status)) {
            return this::withhold;
        }
        AdaptedMessage message = AdaptedMessage.response(operations, status, fields::value, tree);
        try {
            version.chain().response(message);
        } catch (AdaptationException e) {
            return to -> bad(e.reason(), to);
        }
        JsonNode body = message.body();
        if (body == null || !message.isModified()) {
            return to -> send(message, bytes, to);
        }
        byte[] adaptedBody = JsonBody.bytes(body);
        return to -> {
            fields.onBodyReplaced();
            if (part == PartialContent.ALL_BYTES) {
                fields.set("Content-Range", PartialContent.rangeOfAll(adaptedBody.length));
            }
            String type = fields.value("content-type");
            if (type != null) {
                fields.set("Content-Type", MediaType.inUtf8(MediaType.ofResponse(type)));
            }
            send(message, adaptedBody, to);
        };
    }

    /** With an object or an array, in any charset and after any byte-order mark. */
    private static boolean beginsLikeJson(byte[] bytes) {
        for (byte one : bytes) {
            if (one > ' ') {
                return one == '{' || one == '[';
            }
        }
        return false;
    }

    private static String reason(Problem refused) {
        return refused.detail().isEmpty() ? refused.title() : refused.title() + ": " + refused.detail();
    }

    private void send(AdaptedMessage message, byte[] adaptedBody, Response to) {
        take(message);
        boolean bodiless = isBodiless(message.status());
        if (!bodiless) {
            fields.set("Content-Length", String.valueOf(adaptedBody.length));
        } else {
            fields.remove("content-length");
        }
        to.head(message.status(), fields.bytes());
        if (!bodiless) {
            to.body(adaptedBody);
        }
        to.end();
    }

    private void tooLarge(Response to) {
        bad("The response is larger than adapt.max-body", to);
    }

    private void bad(String why, Response to) {
        problem(BAD_RESPONSE.withDetail(why), to);
    }

    private void problem(Problem problem, Response to) {
        byte[] json = ProblemText.json(problem, ids);
        ResponseHeaders headers = new ResponseHeaders();
        headers.set("Content-Type", "application/problem+json");
        headers.set("Content-Length", String.valueOf(json.length));
        to.head(problem.status(), headers.bytes());
        to.body(json);
        to.end();
    }
}
