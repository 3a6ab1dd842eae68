package io.weir.protocol.cluster;

/**
 * A limit's parameters, sent with its keys; owners learn limits only from requests.
 *
 * @param whenOwnerLost {@code share}, {@code deny} or {@code admit}
 */
public record LimitTerms(String name, double ratePerSecond, long burst, String whenOwnerLost) {}
