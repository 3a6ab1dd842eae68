package io.weir.node.budget;

import io.weir.config.model.EnumNames;

/** The kinds of tokens that have prices of their own. Each token is of one kind. */
enum TokenKind {
    INPUT,
    CACHED_INPUT,
    CACHE_WRITE,
    CACHE_WRITE_1H,
    AUDIO_INPUT,
    IMAGE_INPUT,
    OUTPUT,
    AUDIO_OUTPUT,
    IMAGE_OUTPUT;

    boolean isInput() {
        return compareTo(OUTPUT) < 0;
    }

    /** The kind whose price applies if this one has none. */
    TokenKind plain() {
        return isInput() ? INPUT : OUTPUT;
    }

    /** Audio costs several times as much as text, so that the price of text is no estimate. */
    boolean needsOwnPrice() {
        return this == AUDIO_INPUT || this == AUDIO_OUTPUT;
    }

    /** In the configuration. */
    String field() {
        return EnumNames.of(this);
    }
}
