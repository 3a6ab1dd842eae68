package io.weir.node.filter.auth;

/**
 * A failed credential that may be a brute-force attempt.
 *
 * @param name the targeted user; empty if the credential has no name
 * @param start its offset in the head's buffer
 */
record Guess(String name, int start, int end) {}
