package io.weir.config.formation;

import io.weir.config.model.EnumWords;
import java.util.Arrays;
import java.util.Optional;

/** The behaviour of a node that cannot reach a majority. */
public enum Isolated {
    /** Keeps serving with its last known state. */
    SERVE,
    /** Keeps serving, but rejects requests that rely on a credential, which may have been revoked. */
    REFUSE_CREDENTIALS,
    /** Shuts down. */
    STOP;

    static final String WORDS = "serve, refuse-credentials, stop";

    static Optional<Isolated> of(String text) {
        return Arrays.stream(values())
                .filter(each -> EnumWords.of(each).equals(text))
                .findFirst();
    }
}
