package io.weir.policy.grpc;

import com.google.protobuf.Message;
import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.policy.grpc.BindingReader.MethodBinding;
import io.weir.policy.grpc.DescriptorFiles.InvalidDescriptorsException;
import io.weir.policy.grpc.DescriptorFiles.TypeTable;
import io.weir.policy.grpc.TranscodedResponse.JsonStreamFormat;
import io.weir.policy.grpc.decide.BindingTable;
import io.weir.policy.grpc.decide.BindingTable.Found;
import io.weir.policy.grpc.decide.BindingTable.Lookup;
import io.weir.policy.grpc.decide.BindingTable.Missed;
import io.weir.protocol.grpc.GrpcFrames;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.MediaType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Transcodes JSON over HTTP to gRPC and back. Native gRPC requests pass through. */
public final class TranscodeFilter implements Filter {
    /** Parsed within 200 µs on the loop; larger bodies go to a worker. */
    private static final int SMALL = 4 * 1024;

    private static final int MAX_DESCRIPTORS = 16 * 1024 * 1024;

    private static final byte[] CALL_LINES = Octets.ascii("Content-Type: application/grpc\r\n");
    private static final HeaderName[] CLIENTS_OWN = {
        MediaChoice.CONTENT_TYPE,
        MediaChoice.ACCEPT,
        HeaderName.of("accept-encoding"),
        HeaderName.of("content-encoding"),
        HeaderName.of("content-digest"),
        HeaderName.of("content-md5"),
        HeaderName.of("digest"),
        HeaderName.of("grpc-encoding"),
        HeaderName.of("grpc-accept-encoding"),
    };

    private final Transcoder transcoder;
    private final BoundedWork workers;

    /** @throws StagingException when the policy's descriptor set cannot be used */
    public static TranscodeFilter of(GrpcPolicy.Transcode policy, PolicyModule.Gateway gateway, BoundedWork workers) {
        byte[] set = gateway.files().read(policy.descriptors(), MAX_DESCRIPTORS);
        return new TranscodeFilter(
                gateway.compiled(
                        policy.descriptors(),
                        Transcoder.class,
                        List.of(policy, Sha256.hex(set)),
                        () -> compile(policy, set)),
                workers);
    }

    private static Transcoder compile(GrpcPolicy.Transcode policy, byte[] set) {
        try {
            return Transcoder.of(set, policy);
        } catch (InvalidDescriptorsException e) {
            throw new StagingException(policy.descriptors() + ": " + e.getMessage());
        }
    }

    private TranscodeFilter(Transcoder transcoder, BoundedWork workers) {
        this.transcoder = transcoder;
        this.workers = workers;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        String type = MediaChoice.contentType(head);
        if (MediaChoice.isGrpc(type)) {
            return Outcome.CONTINUE;
        }
        Lookup<MethodBinding> lookup = transcoder.find(head.methodText(), path(exchange));
        if (lookup instanceof Missed<MethodBinding> missed) {
            return missed(exchange, missed.allowed());
        }
        Found<MethodBinding> found = (Found<MethodBinding>) lookup;
        if (found.value().method().isClientStreaming()) {
            return exchange.deny(GrpcProblems.CLIENT_STREAM);
        }
        return exchange.body().length() == 0 ? call(exchange, found, new byte[0]) : body(exchange, found);
    }

    /** As the backend would see it. */
    private static String path(FilterContext exchange) {
        RequestHead head = exchange.head();
        String path = head.text(head.pathStart(), head.pathEnd());
        return exchange.route().rewrite().map(rewrite -> rewrite.apply(path)).orElse(path);
    }

    private static Outcome missed(FilterContext exchange, List<String> allowed) {
        if (allowed.isEmpty()) {
            return exchange.deny(GrpcProblems.NO_PATH);
        }
        exchange.response().addHeader("Allow", String.join(", ", allowed));
        return exchange.deny(GrpcProblems.NO_METHOD);
    }

    private Outcome body(FilterContext exchange, Found<MethodBinding> found) {
        RequestHead head = exchange.head();
        MethodBinding binding = found.value();
        if (!binding.takesBody()) {
            return exchange.ifBody(
                    () -> exchange.deny(GrpcProblems.NO_BODY_TAKEN), () -> call(exchange, found, new byte[0]));
        }
        if (ContentEncoding.isCoded(exchange)) {
            return unreadable(exchange, found, GrpcProblems.ENCODED, "Accept-Encoding", "identity");
        }
        MediaType type = MediaType.of(head);
        if (!binding.takesRaw() && (type == null || !type.isJson())) {
            return unreadable(exchange, found, GrpcProblems.WRONG_TYPE, "Accept", "application/json");
        }
        String charset = type == null || binding.takesRaw() ? "" : type.charset();
        Outcome collected = exchange.body().collect(transcoder.maxBytes(), () -> {
            Outcome outcome = collected(exchange, found, charset);
            if (outcome != Outcome.WAIT) {
                exchange.resume(outcome);
            }
        });
        return collected == Outcome.CONTINUE ? collected(exchange, found, charset) : collected;
    }

    /** Rejects the body, unless it turns out to be empty, and names what is accepted in {@code header}. */
    private Outcome unreadable(
            FilterContext exchange, Found<MethodBinding> found, Problem problem, String header, String accepted) {
        return exchange.ifBody(
                () -> {
                    exchange.response().addHeader(header, accepted);
                    return exchange.deny(problem);
                },
                () -> call(exchange, found, new byte[0]));
    }

    private Outcome collected(FilterContext exchange, Found<MethodBinding> found, String charset) {
        byte[] body = Charsets.toUtf8(Objects.requireNonNull(exchange.body().bytes()), charset);
        if (body == null) {
            return exchange.deny(BoundedJsonParser.NOT_IN_CHARSET);
        }
        if (body.length <= SMALL) {
            return call(exchange, found, body);
        }
        String query = query(exchange);
        String type = type(exchange);
        boolean taken = workers.trySubmit(
                () -> transcoder.call(found, query, body, type),
                exchange.loop(),
                result -> exchange.resume(conclude(exchange, found.value(), result)));
        return taken ? Outcome.WAIT : exchange.deny(GrpcProblems.OVERLOADED);
    }

    private Outcome call(FilterContext exchange, Found<MethodBinding> found, byte[] body) {
        return conclude(exchange, found.value(), transcoder.call(found, query(exchange), body, type(exchange)));
    }

    private static String query(FilterContext exchange) {
        RequestHead head = exchange.head();
        return head.text(head.queryStart(), head.queryEnd());
    }

    private static String type(FilterContext exchange) {
        String type = exchange.head().header(MediaChoice.CONTENT_TYPE);
        return type == null ? "" : type;
    }

    private Outcome conclude(FilterContext exchange, MethodBinding binding, Transcoder.Result result) {
        byte[] frame = result.frame();
        Problem refused = result.refused();
        if (frame == null) {
            return exchange.deny(refused == null ? GrpcProblems.BAD_MESSAGE : refused);
        }
        for (HeaderName name : CLIENTS_OWN) {
            exchange.request().removeClientHeader(name);
        }
        exchange.request().addLines(CALL_LINES);
        Problem late = exchange.request().callGrpc(binding.target());
        if (late != null) {
            return exchange.deny(late);
        }
        exchange.body().replace(frame);
        JsonStreamFormat form = MediaChoice.accepts(exchange.head(), JsonStreamFormat.EVENTS.contentType())
                ? JsonStreamFormat.EVENTS
                : JsonStreamFormat.LINES;
        RequestIds ids = exchange.ids();
        exchange.response().translate(() -> transcoder.response(binding, form, ids, workers));
        return Outcome.CONTINUE;
    }

    /** The logic of one {@code transcode} policy: method lookup, request framing and response translation. Pure, immutable. */
    private static final class Transcoder {
        private static final int MAX_DEEP = 100;
        private static final int MAX_NAME_LENGTH = 1_000;

        private final BindingTable<MethodBinding> bindings;
        private final CallReader calls;
        private final MessageWriter responses;
        private final int maxBytes;
        private final JsonLimits limits;

        private Transcoder(
                BindingTable<MethodBinding> bindings, CallReader calls, MessageWriter responses, int maxBytes) {
            this.bindings = bindings;
            this.calls = calls;
            this.responses = responses;
            this.maxBytes = maxBytes;
            this.limits = new JsonLimits(MAX_DEEP, maxBytes, maxBytes, maxBytes, MAX_NAME_LENGTH, false);
        }

        static Transcoder of(byte[] descriptorSet, GrpcPolicy.Transcode policy) throws InvalidDescriptorsException {
            DescriptorFiles files = DescriptorFiles.read(descriptorSet);
            TypeTable types = files.types();
            return new Transcoder(
                    BindingReader.read(files, policy.services()),
                    new CallReader(new MessageReader(types, policy.ignoresUnknown())),
                    new MessageWriter(types, policy.printsDefaults()),
                    policy.messageBytes());
        }

        /** The size limit of a message or request body. */
        int maxBytes() {
            return maxBytes;
        }

        /** @param path normalized */
        Lookup<MethodBinding> find(String method, String path) {
            return bindings.find(method, path);
        }

        /** Exactly one component is set. */
        record Result(byte @Nullable [] frame, @Nullable Problem refused) {}

        /**
         * Builds the framed request message.
         *
         * @param body empty if there is none
         * @param contentType used for non-JSON bodies
         */
        Result call(Found<MethodBinding> found, String query, byte[] body, String contentType) {
            CallReader.Body read = CallReader.NoBody.NONE;
            if (body.length > 0 && found.value().takesRaw()) {
                read = new CallReader.Raw(contentType, body);
            } else if (body.length > 0) {
                BoundedJsonParser.Result json = BoundedJsonParser.readWithSignedZeros(body, limits);
                JsonNode tree = json.tree();
                if (tree == null) {
                    return new Result(null, json.refused());
                }
                read = new CallReader.Json(tree);
            }
            try {
                Message message = calls.read(found, query, read);
                return new Result(GrpcFrames.frame(0, message.toByteArray()), null);
            } catch (InvalidFieldException e) {
                return new Result(null, refusal(e).withErrors(List.of(e.fault())));
            }
        }

        private static Problem refusal(InvalidFieldException mismatch) {
            return mismatch.fault().in() == Problem.Fault.In.PARAMETER
                    ? GrpcProblems.BAD_PARAMETERS
                    : GrpcProblems.BAD_MESSAGE;
        }

        /** @param workers serialize large messages */
        ResponseTranslation response(
                MethodBinding binding, JsonStreamFormat form, RequestIds ids, BoundedWork workers) {
            return new TranscodedResponse(binding, responses, maxBytes, form, ids, workers);
        }
    }
}
