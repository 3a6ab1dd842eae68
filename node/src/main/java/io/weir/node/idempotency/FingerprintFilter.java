package io.weir.node.idempotency;

import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/** Takes the digest of a request with a key before other policies edit it: an edit may add a time or a request id. */
final class FingerprintFilter implements Filter {
    private final IdempotencyPolicy policy;
    private final HeaderName header;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Fingerprint(byte[] digest) {}

    FingerprintFilter(IdempotencyPolicy policy) {
        this.policy = policy;
        header = HeaderName.of(policy.header());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        return head.indexOf(header, 0) >= 0 && policy.methods().contains(head.methodText())
                ? withDigest(CoreContext.of(exchange), policy.maxRequestBytes(), digest -> Outcome.CONTINUE)
                : Outcome.CONTINUE;
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        return Outcome.CONTINUE;
    }

    /** Reads the body, unless the request has its digest. This filter does not run for the backend's version of an adapted API. */
    static Outcome withDigest(CoreContext exchange, int maxBytes, Function<byte[], Outcome> then) {
        Fingerprint known = exchange.attached(Fingerprint.class);
        if (known != null) {
            return then.apply(known.digest);
        }
        Outcome collected = exchange.body().collect(maxBytes, () -> exchange.resume(then.apply(digest(exchange))));
        return collected == Outcome.CONTINUE ? then.apply(digest(exchange)) : collected;
    }

    private static byte[] digest(CoreContext exchange) {
        RequestHead head = exchange.head();
        String target = String.join(
                "\n",
                head.methodText(),
                head.text(head.hostStart(), head.hostEnd()),
                head.text(head.pathStart(), head.pathEnd()),
                head.text(head.queryStart(), head.queryEnd()),
                Objects.requireNonNullElse(exchange.route().version(), ""),
                "");
        MessageDigest sha256 = Sha256.digest();
        sha256.update(target.getBytes(StandardCharsets.UTF_8));
        byte[] digest = sha256.digest(Objects.requireNonNull(exchange.body().bytes()));
        exchange.attach(new Fingerprint(digest));
        return digest;
    }
}
