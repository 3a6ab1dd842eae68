package io.weir.policy.grpc;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.grpc.GrpcFrameScanner;
import io.weir.protocol.grpc.GrpcMessage;
import io.weir.protocol.grpc.GrpcWebForm;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The first stage of {@code grpc-web}: detects gRPC-Web calls, so that all later responses use that format. */
public final class WebCallFilter implements Filter {
    private static final HeaderName[] CLIENTS_OWN = {
        MediaChoice.CONTENT_TYPE, MediaChoice.ACCEPT, HeaderName.of("accept-encoding"), HeaderName.of("x-grpc-web"),
    };

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        WebType type = WebType.of(head);
        if (type == null) {
            return Outcome.CONTINUE;
        }
        GrpcWebForm form = type.response(head);
        Problem problem = exchange.request().beginGrpcWeb(form);
        if (problem != null) {
            return exchange.deny(problem);
        }
        for (HeaderName name : CLIENTS_OWN) {
            exchange.request().removeClientHeader(name);
        }
        exchange.request().addLines(("Content-Type: " + type.grpc() + "\r\n").getBytes(StandardCharsets.US_ASCII));
        exchange.response().translate(() -> new WebResponse(form));
        return Outcome.CONTINUE;
    }

    /**
     * A gRPC-Web response (PROTOCOL-WEB). Messages pass through and trailers become a final frame, even without a
     * message, because browsers expose few headers and no trailers. In text mode each part is a complete Base64 chunk.
     */
    static final class WebResponse implements ResponseTranslation {
        private static final int OK = 200;

        private final GrpcWebForm form;
        private final GrpcFrameScanner frames = new GrpcFrameScanner();

        WebResponse(GrpcWebForm form) {
            this.form = form;
        }

        @Override
        public void onHead(ParsedResponse response, Response to) {
            CallMetadata head = CallMetadata.of(response);
            boolean good = response.status() == OK && head.isGrpc();
            String others = good ? head.encodings() + head.others() : "";
            to.head(
                    OK,
                    ("Content-Type: " + form.contentType() + "\r\n" + others).getBytes(StandardCharsets.ISO_8859_1));
            if (!good) {
                GrpcCode code = GrpcCode.ofHttp(response.status());
                finish(
                        GrpcMessage.lines(code, "The upstream response is not gRPC: HTTP status " + response.status()),
                        to);
            } else if (head.code() != null) {
                finish(head.status() + lower(head.others()), to);
            }
        }

        @Override
        public void onData(byte[] data, Response to) {
            frames.follow(data);
            to.body(form.part(data));
        }

        @Override
        public void onEnd(byte[] trailers, Response to) {
            if (!frames.atBoundary()) {
                to.abort(); // the client would take the trailers for the rest of the message
                return;
            }
            CallMetadata fields = CallMetadata.of(trailers);
            String status = fields.code() == null
                    ? GrpcMessage.lines(GrpcCode.UNKNOWN, "The upstream sent no gRPC status")
                    : fields.status();
            finish(status + lower(fields.others()), to);
        }

        /** Names in the trailer frame must be lower case. */
        private static String lower(String lines) {
            StringBuilder lower = new StringBuilder(lines);
            boolean name = true;
            for (int i = 0; i < lower.length(); i++) {
                char c = lower.charAt(i);
                name = c == '\n' || name && c != ':';
                if (name && c >= 'A' && c <= 'Z') {
                    lower.setCharAt(i, (char) (c | 0x20));
                }
            }
            return lower.toString();
        }

        private void finish(String lines, Response to) {
            to.body(form.trailers(lines));
            to.end();
        }
    }

    /**
     * The media type of a gRPC-Web call.
     *
     * @param text whether it is Base64-encoded
     * @param messages the message format, e.g. {@code proto}; empty if unspecified
     */
    record WebType(boolean text, String messages) {
        private static final String BINARY = "application/grpc-web";
        private static final String TEXT = "application/grpc-web-text";
        private static final String USUAL = "proto";

        /** Null if the request is not gRPC-Web. */
        static @Nullable WebType of(RequestHead head) {
            return head.method() == Method.POST ? parse(MediaChoice.contentType(head)) : null;
        }

        /** @param type in lower case, without parameters */
        static @Nullable WebType parse(String type) {
            boolean text = type.startsWith(TEXT);
            String behind = type.startsWith(BINARY) ? type.substring((text ? TEXT : BINARY).length()) : "-";
            if (behind.isEmpty()) {
                return new WebType(text, "");
            }
            return behind.length() > 1 && behind.charAt(0) == '+' && isName(behind.substring(1))
                    ? new WebType(text, behind.substring(1))
                    : null;
        }

        /** The response echoes the name, where a character such as a comma would change the type. */
        private static boolean isName(String text) {
            return text.chars().allMatch(c -> c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-' || c == '.');
        }

        /** The content type for the backend. */
        String grpc() {
            return messages.isEmpty() ? "application/grpc" : "application/grpc+" + messages;
        }

        /** Follows {@code Accept}, or else the request's own format. */
        GrpcWebForm response(RequestHead head) {
            boolean asText = MediaChoice.accepts(head, TEXT) || text && !MediaChoice.accepts(head, BINARY);
            return new GrpcWebForm((asText ? TEXT : BINARY) + '+' + (messages.isEmpty() ? USUAL : messages), asText);
        }
    }
}
