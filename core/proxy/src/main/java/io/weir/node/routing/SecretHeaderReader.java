package io.weir.node.routing;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.HeaderSecret;
import io.weir.config.parse.ValueParsers;
import io.weir.node.state.SecretHeaders;
import io.weir.node.state.SecretText;
import io.weir.node.state.Secrets;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Reads the secrets of header edits while a configuration is compiled, each set once. Blocks. One thread at a time. */
final class SecretHeaderReader {
    private static final int MAX_LENGTH = 16 * 1024;

    private final Secrets secrets;
    private final Map<Map<String, HeaderSecret>, SecretHeaders> known = new HashMap<>();

    SecretHeaderReader(Secrets secrets) {
        this.secrets = secrets;
    }

    /**
     * @param owner for errors, e.g. {@code route orders}
     * @throws StagingException if a secret is missing or is no header value; it never has the content
     */
    SecretHeaders read(String owner, FieldEdits edits) {
        if (edits.secrets().isEmpty()) {
            return SecretHeaders.NONE;
        }
        return known.computeIfAbsent(edits.secrets(), wanted -> {
            Map<String, String> values = new HashMap<>();
            wanted.forEach((name, secret) -> values.put(name, value(owner + ": header " + name + ": ", secret)));
            return new SecretHeaders(values);
        });
    }

    private String value(String place, HeaderSecret secret) {
        String text;
        try {
            text = new String(
                            SecretText.decode(secret.from(), secrets.read(secret.from())), StandardCharsets.ISO_8859_1)
                    .strip();
        } catch (IOException e) {
            throw new StagingException(place + e.getMessage());
        }
        if (text.isEmpty()
                || text.length() > MAX_LENGTH
                || ValueParsers.headerValue(text).isEmpty()) {
            throw new StagingException(place + secret.from() + (text.isEmpty() ? " is empty" : " is not a header value")
                    + " (expected one line of up to " + MAX_LENGTH + " printable ASCII characters)");
        }
        return secret.prefix() + text;
    }
}
