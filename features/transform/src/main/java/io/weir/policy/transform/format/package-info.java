/**
 * The formats that bodies are converted between: each reads a tree and writes one. Pure: no exchange, no wire. Open {@link
 * io.weir.policy.transform.format.Codec} first.
 */
@org.jspecify.annotations.NullMarked
package io.weir.policy.transform.format;
