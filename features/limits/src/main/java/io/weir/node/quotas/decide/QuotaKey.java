package io.weir.node.quotas.decide;

/** @param id the hash of policy, period and key */
public record QuotaKey(QuotaAccount account, long id) {}
