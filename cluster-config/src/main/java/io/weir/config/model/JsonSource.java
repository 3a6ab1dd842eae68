package io.weir.config.model;

/** A JSON or YAML text that a policy uses, such as a schema. */
public sealed interface JsonSource {
    /** @param reference {@code file:PATH}, on each node */
    record InFile(String reference) implements JsonSource {}

    /** Written in the configuration. */
    record Inline(String json) implements JsonSource {}
}
