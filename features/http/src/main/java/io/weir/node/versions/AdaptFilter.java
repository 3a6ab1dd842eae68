package io.weir.node.versions;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import io.weir.config.adapt.JsonBody;
import io.weir.config.json.BoundedJsonParser;
import io.weir.config.model.Api;
import io.weir.config.model.BodyFormat;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.policy.api.support.EditableFormats;
import io.weir.policy.api.support.Preconditions;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.MediaType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Translates a request to another API version and installs the reverse translation of the response. */
final class AdaptFilter implements Filter {
    static final Problem OVERLOADED = Problem.of(503, "overloaded", "Too many bodies are waiting to be adapted");

    private static final Problem NOT_ADAPTABLE =
            Problem.of(422, "not-adaptable", "The request cannot be adapted to the served version");
    private static final Problem WRONG_TYPE = Problem.of(415, "unsupported-media-type", "Unsupported media type");
    private static final Problem ENCODED = WRONG_TYPE.withDetail("The body has a content coding");
    private static final Problem NOT_JSON =
            WRONG_TYPE.withDetail("This API version is adapted to another one and accepts only JSON");
    private static final Problem JSON_PATCH =
            WRONG_TYPE.withDetail("This API version is adapted to another one and does not accept JSON Patch");

    private static final String JSON = "application/json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    /** Media types that mark a partial update, whatever the method. */
    private static final Set<String> PATCHES = Set.of(MERGE_PATCH, "application/json-patch+json");

    private static final int OK = 200;
    private static final int BAD = 400;
    private static final int USUAL_WITH_BODY = Method.POST.bit() | Method.PUT.bit() | Method.PATCH.bit();
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    /** Digests describe the original body. */
    private static final HeaderName[] DIGEST_HEADERS = {
        HeaderName.of("content-digest"),
        HeaderName.of("content-md5"),
        HeaderName.of("digest"),
        HeaderName.of("repr-digest")
    };

    private final AdaptedVersion version;
    private final BoundedWork workers;

    AdaptFilter(AdaptedVersion version, BoundedWork workers) {
        this.version = version;
        this.workers = workers;
    }

    /** The adapted request or a problem; {@code body} is set if it changed. */
    private record Adapted(
            AdaptedMessage message,
            byte @Nullable [] body,
            @Nullable Problem refused) {}

    @Override
    public Outcome onRequest(FilterContext exchange) {
        CoreContext.of(exchange).mapLocations(version.naming().relocation());
        String field = exchange.request().header(CONTENT_TYPE);
        MediaType type = field == null ? null : MediaType.parse(field);
        AdaptInput asked = captureInput(exchange, type);
        if (exchange.body().length() == 0
                || type != null && BodyFormat.isFile(type.essence())
                || !version.chain().readsRequest(asked.operation)) {
            return conclude(exchange, adapted(asked.message(null)));
        }
        if (type == null || !type.isJsonText()) {
            return unread(exchange, type, asked);
        }
        if (ContentEncoding.isCoded(exchange)) {
            return exchange.ifBody(
                    () -> {
                        exchange.response().addHeader("Accept-Encoding", "identity");
                        return exchange.deny(ENCODED);
                    },
                    () -> withoutBody(exchange, type));
        }
        Outcome collected = exchange.body().collect(version.maxBytes(), () -> {
            Outcome outcome = collected(exchange, type, asked);
            if (outcome != Outcome.WAIT) {
                exchange.resume(outcome);
            }
        });
        return collected == Outcome.CONTINUE ? collected(exchange, type, asked) : collected;
    }

    /** Rejects a non-JSON body that a rule needs, unless it turns out to be empty. */
    private Outcome unread(FilterContext exchange, @Nullable MediaType type, AdaptInput asked) {
        Adapted adapted = adapted(AdaptedMessage.unread(asked.operation, asked.query, asked.fields::get));
        return NOT_JSON.equals(adapted.refused)
                ? exchange.ifBody(() -> conclude(exchange, adapted), () -> withoutBody(exchange, type))
                : conclude(exchange, adapted);
    }

    /** The input is taken again, since a rule may now create a body. */
    private Outcome withoutBody(FilterContext exchange, @Nullable MediaType type) {
        return conclude(exchange, adapted(captureInput(exchange, type).message(null)));
    }

    private Outcome collected(FilterContext exchange, MediaType type, AdaptInput asked) {
        byte[] body = exchange.body().bytes();
        if (body == null || body.length == 0) {
            return withoutBody(exchange, type);
        }
        if (body.length <= version.smallBytes()) {
            return conclude(exchange, read(asked, body));
        }
        boolean taken = workers.trySubmit(
                () -> read(asked, body), exchange.loop(), adapted -> exchange.resume(conclude(exchange, adapted)));
        return taken ? Outcome.WAIT : exchange.deny(OVERLOADED);
    }

    /**
     * A copy of the request data that rules read, for use on a worker.
     *
     * @param charset of the body
     */
    private record AdaptInput(
            VersionOperation operation, String query, Map<String, String> fields, String charset, boolean mayGetBody) {
        AdaptedMessage message(@Nullable JsonNode body) {
            return AdaptedMessage.request(operation, query, fields::get, body, mayGetBody);
        }
    }

    private AdaptInput captureInput(FilterContext exchange, @Nullable MediaType type) {
        Map<String, String> fields = new HashMap<>();
        for (HeaderName name : version.fieldsRead()) {
            String value = exchange.request().header(name);
            if (value != null) {
                fields.put(name.toString(), value);
            }
        }
        boolean usual = (exchange.head().method().bit() & USUAL_WITH_BODY) != 0;
        VersionOperation operation = VersionOperation.of(
                exchange.head().methodText(), version.naming().rest(routedPath(exchange)));
        boolean patches = type != null && PATCHES.contains(type.essence());
        return new AdaptInput(
                patches ? operation.asPartial() : operation,
                exchange.request().query(),
                fields,
                type == null ? "" : type.charset(),
                usual && exchange.body().length() == 0);
    }

    private Adapted read(AdaptInput asked, byte[] body) {
        byte[] text = Charsets.toUtf8(body, asked.charset);
        if (text == null) {
            return new Adapted(asked.message(null), null, BoundedJsonParser.NOT_IN_CHARSET);
        }
        BoundedJsonParser.Result read = BoundedJsonParser.readAsWritten(text, AdaptedVersion.LIMITS);
        JsonNode tree = read.tree();
        return tree == null ? new Adapted(asked.message(null), null, read.refused()) : adapted(asked.message(tree));
    }

    private Adapted adapted(AdaptedMessage message) {
        try {
            version.chain().request(message);
        } catch (AdaptationException e) {
            Problem refused = switch (e.cause()) {
                case VALUE -> NOT_ADAPTABLE.withDetail(e.reason());
                case MEDIA_TYPE -> NOT_JSON;
                case JSON_PATCH -> JSON_PATCH;
            };
            return new Adapted(message, null, refused);
        }
        JsonNode body = message.body();
        return new Adapted(message, body != null && message.isModified() ? JsonBody.bytes(body) : null, null);
    }

    private Outcome conclude(FilterContext exchange, Adapted adapted) {
        Problem refused = adapted.refused;
        if (refused != null) {
            if (refused.equals(NOT_JSON)) {
                exchange.response().addHeader("Accept", JSON);
            } else if (refused.equals(JSON_PATCH)) {
                exchange.response().addHeader("Accept-Patch", MERGE_PATCH);
            }
            return exchange.deny(refused);
        }
        AdaptedMessage message = adapted.message;
        message.fields()
                .forEach((name, value) -> value.ifPresentOrElse(
                        text -> exchange.request().setHeader(HeaderName.of(name), text),
                        () -> exchange.request().removeClientHeader(HeaderName.of(name))));
        if (adapted.body != null) {
            replace(exchange, adapted.body);
        }
        name(exchange, message);
        // A backend may ignore the handshake, and send its usual response.
        if (!exchange.isWebSocket() || version.chain().hides(message.operations(), OK)) {
            adaptResponse(exchange, message.operations());
        }
        return Outcome.CONTINUE;
    }

    private static void replace(FilterContext exchange, byte[] body) {
        String type = exchange.body().length() == 0 ? JSON : exchange.request().header(CONTENT_TYPE);
        exchange.request().setHeader(CONTENT_TYPE, type == null ? JSON : MediaType.inUtf8(type));
        exchange.body().replace(body);
        for (HeaderName name : DIGEST_HEADERS) {
            exchange.request().removeClientHeader(name);
        }
    }

    private void name(FilterContext exchange, AdaptedMessage message) {
        VersionNaming naming = version.naming();
        exchange.request()
                .setTarget(exchange.request().method(), naming.path(message.path()), naming.query(message.query()));
        if (naming.by() == Api.By.HEADER) {
            exchange.request().setHeader(HeaderName.of(naming.name()), naming.backendVersion());
        } else if (naming.by() == Api.By.MEDIA_TYPE) {
            rename(exchange, ACCEPT);
            rename(exchange, CONTENT_TYPE);
        }
    }

    private void rename(FilterContext exchange, HeaderName name) {
        String value = exchange.request().header(name);
        String renamed = value == null ? null : version.naming().mediaTypes(value);
        if (renamed != null && !renamed.equals(value)) {
            exchange.request().setHeader(name, renamed);
        }
    }

    /** A response that will be adapted must be requested whole and uncompressed. */
    private void adaptResponse(FilterContext exchange, List<VersionOperation> operations) {
        boolean reads = version.chain().readsResponse(operations, OK);
        if (reads) {
            Preconditions.withholdByteRange(exchange);
        }
        if (version.chain().hides(operations, OK)) {
            EditableFormats.request(exchange.request(), type -> AdaptedResponse.jsonType(type) != null);
        }
        RequestHead asked = exchange.head();
        String host = asked.text(asked.hostStart(), asked.authorityEnd());
        boolean head = asked.method() == Method.HEAD;
        RequestIds ids = exchange.ids();
        exchange.response().translate(() -> new AdaptedResponse(version, operations, host, head, ids, workers));
        if (reads || version.chain().readsResponse(operations, BAD)) {
            exchange.response()
                    .decode(version.maxBytes(), response -> AdaptedResponse.reads(version, operations, response));
        }
    }

    /** With single slashes, so that doubling one does not evade a rule. */
    private static String routedPath(FilterContext exchange) {
        String path = exchange.request().path();
        return exchange.head().hasDoubledSlashes() ? path.replaceAll("//+", "/") : path;
    }
}
