package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/waf/tuning}: exclusions for the requests that firewalls in the mode {@code detect} would have denied, although they were
 * accepted and came from clients whose traffic is mostly clean. Nodes count from their start.
 *
 * @param detecting the policies in the mode {@code detect}
 * @param requests all that were checked
 * @param detected those that the mode {@code block} would have denied
 * @param considered those of them that were accepted, and came from such clients
 * @param proposals the most frequent first, without those that the configuration has already
 * @param others matches that are not in one field of many, so that an exclusion would end a whole rule
 * @param missing the nodes that have not replied
 */
public record WafTuning(
        List<String> detecting,
        long requests,
        long detected,
        long considered,
        List<Proposal> proposals,
        List<Proposal> others,
        List<String> missing) {
    /**
     * @param target the variable, as an exclusion takes it; empty if it is not known
     * @param freeText whether so many rules have matched in this field that others are likely to follow
     */
    @Schema(name = "WafProposal")
    public record Proposal(
            String policy,
            String route,
            String target,
            List<Rule> rules,
            long requests,
            int clients,
            boolean freeText) {}

    /** @param id 0 for a body above {@code max-body} */
    @Schema(name = "WafRule")
    public record Rule(int id, String message) {}
}
