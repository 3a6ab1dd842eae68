package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code POST /v1/verifications} and {@code GET /v1/verifications/{id}}.
 *
 * @param running whether any node is still reading
 * @param missing the members that did not reply
 */
public record VerificationReport(String id, boolean running, List<Check> checks, List<String> missing) {
    public static final String OK = "ok";
    public static final String DAMAGED = "damaged";
    public static final String DIFFERENT = "different";

    /** The check has failed for another reason than damage. */
    public static final String INCOMPLETE = "incomplete";

    /**
     * @param part {@code log}, {@code configuration}, {@code usage}, {@code errors}, {@code audit}, {@code sessions}, {@code cores}, {@code cache},
     *     {@code comparison} or {@code all}
     * @param status ok, damaged, different, incomplete or skipped
     * @param files with {@code bytes}, what was read
     */
    @Schema(name = "VerificationCheck")
    public record Check(String node, String part, String status, int files, long bytes, String detail) {}
}
