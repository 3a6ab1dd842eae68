package io.weir.node.idempotency;

import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Multipart;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Takes the digest of a request with a key before other policies edit it: an edit may add a time or a request id. */
final class FingerprintFilter implements Filter {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");

    private final IdempotencyPolicy policy;

    /**
     * @param digest without the parameters that policies have removed: a client may rotate its API key between two tries. Also without the
     *     boundary of a form, which clients choose anew
     * @param asSent with them, as release 0.4.0 has stored it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Fingerprint(byte[] digest, byte[] asSent) {
        boolean matches(byte[] stored) {
            return Arrays.equals(stored, digest) || Arrays.equals(stored, asSent);
        }
    }

    FingerprintFilter(IdempotencyPolicy policy) {
        this.policy = policy;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        return policy.mayReplay(exchange.head())
                ? withDigest(CoreContext.of(exchange), policy.maxRequestBytes(), _ -> Outcome.CONTINUE)
                : Outcome.CONTINUE;
    }

    /** Reads the body, unless the request has its digest. This filter does not run for the backend's version of an adapted API. */
    static Outcome withDigest(CoreContext exchange, int maxBytes, Function<Fingerprint, Outcome> then) {
        Fingerprint known = exchange.attached(Fingerprint.class);
        if (known != null) {
            return then.apply(known);
        }
        Outcome collected = exchange.body().collect(maxBytes, () -> exchange.resume(then.apply(take(exchange))));
        return collected == Outcome.CONTINUE ? then.apply(take(exchange)) : collected;
    }

    private static Fingerprint take(CoreContext exchange) {
        RequestHead head = exchange.head();
        String sent = head.text(head.queryStart(), head.queryEnd());
        String kept = exchange.clientQuery();
        Optional<String> boundary =
                Optional.ofNullable(head.header(CONTENT_TYPE)).flatMap(Multipart::boundary);
        byte[] digest = digest(exchange, kept, boundary);
        Fingerprint fingerprint = new Fingerprint(
                digest, kept.equals(sent) && boundary.isEmpty() ? digest : digest(exchange, sent, Optional.empty()));
        exchange.attach(fingerprint);
        return fingerprint;
    }

    private static byte[] digest(CoreContext exchange, String query, Optional<String> boundary) {
        RequestHead head = exchange.head();
        String target = String.join(
                "\n",
                head.methodText(),
                head.text(head.hostStart(), head.hostEnd()),
                head.text(head.pathStart(), head.pathEnd()),
                query,
                Objects.requireNonNullElse(exchange.route().version(), ""),
                "");
        MessageDigest sha256 = Sha256.digest();
        sha256.update(target.getBytes(StandardCharsets.UTF_8));
        byte[] body = Objects.requireNonNull(exchange.body().bytes());
        int start = 0;
        for (int at : boundary.map(text -> Multipart.delimiters(body, text)).orElse(List.of())) {
            // The lengths keep the parts apart.
            sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(at - start).flip());
            sha256.update(body, start, at - start);
            start = at + 2 + boundary.orElseThrow().length();
        }
        sha256.update(body, start, body.length - start);
        return sha256.digest();
    }
}
