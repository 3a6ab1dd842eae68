package io.weir.node.filter.coding;

import io.weir.config.model.Action;
import io.weir.config.model.CodingPolicy;
import io.weir.config.model.ContentCoding;
import io.weir.node.decide.coding.AcceptEncoding;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.value.MediaTypes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The {@code compress} policy for fixed responses. The body is compressed once, at compile time. */
public final class FixedAnswerFilter implements Filter {
    private final Action.Respond answer;
    private final byte[] plain;
    private final List<ContentCoding> codings;
    private final Map<ContentCoding, byte[]> coded = new EnumMap<>(ContentCoding.class);

    private FixedAnswerFilter(CodingPolicy.Compress policy, Action.Respond answer, byte[] plain) {
        this.answer = answer;
        this.plain = plain;
        this.codings = Codings.available(policy.name(), policy.codings());
        for (ContentCoding coding : codings) {
            coded.put(coding, compressed(coding, policy.levels().getOrDefault(coding, coding.usualLevel())));
        }
    }

    /** Empty if the policy does not compress this response. */
    public static Optional<Filter> of(CodingPolicy.Compress policy, Action.Respond answer) {
        byte[] plain = answer.body().getBytes(StandardCharsets.UTF_8);
        boolean fits = plain.length > 0
                && plain.length >= policy.leastBytes()
                && new MediaTypes(policy.types()).contains(answer.contentType());
        return fits ? Optional.of(new FixedAnswerFilter(policy, answer, plain)) : Optional.empty();
    }

    private byte[] compressed(ContentCoding coding, int level) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(plain.length / 2);
        try (Compressor compressor = Codings.compressor(coding, level)) {
            for (int at = 0; at < plain.length; at += Compressor.PIECE) {
                compressor.add(plain, at, Math.min(Compressor.PIECE, plain.length - at), out::writeBytes);
            }
            compressor.finish(out::writeBytes);
        }
        return out.toByteArray();
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        String accepted = exchange.head().joined(CompressFilter.ACCEPT_ENCODING, ",");
        Optional<ContentCoding> chosen = accepted == null ? Optional.empty() : AcceptEncoding.choose(accepted, codings);
        byte[] body = chosen.map(coded::get).orElse(plain);
        exchange.response().addHeader("Vary", "Accept-Encoding");
        if (chosen.isPresent()) {
            exchange.response().addHeader("Content-Encoding", chosen.get().token());
            exchange.log().compression(chosen.get().token(), plain.length, body.length);
        }
        exchange.response().send(answer.status(), answer.contentType(), body);
        return Outcome.ANSWERED;
    }
}
