package io.weir.protocol.cluster;

/**
 * A limit's parameters, sent with its keys; owners learn limits only from requests.
 *
 * @param whenOwnerLost {@code share}, {@code deny} or {@code admit}
 * @param fraction capacity beyond {@code burst}; 0 unless the limit has a cost
 */
public record LimitTerms(String name, double ratePerSecond, long burst, String whenOwnerLost, double fraction) {}
