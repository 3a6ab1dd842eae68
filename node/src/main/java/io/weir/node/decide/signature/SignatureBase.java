package io.weir.node.decide.signature;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Builds the signature base (RFC 9421 §2.5). */
public final class SignatureBase {
    private SignatureBase() {}

    /** The signature base (RFC 9421 §2.5); null if the request lacks a covered component. */
    public static byte @Nullable [] of(SignatureInput input, SignedRequest request) {
        StringBuilder base = new StringBuilder(512);
        for (Component component : input.components()) {
            String value = request.value(component);
            if (value == null) {
                return null;
            }
            base.append(component.identifier()).append(": ").append(value).append('\n');
        }
        base.append("\"@signature-params\": ").append(input.parameters());
        return base.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
