package io.weir.config.model;

/**
 * Why a route or a version of an API is not safe. A change that makes a route unsafe is rejected. A stored revision must load, so there
 * the route responds with 503.
 *
 * @param reason names the route or its policy first, and has no secrets
 * @param remedy what the configuration needs, worded to follow "expected"
 */
public record ClosedRoute(String reason, String remedy) {
    @Override
    public String toString() {
        return reason + " (expected " + remedy + ")";
    }
}
