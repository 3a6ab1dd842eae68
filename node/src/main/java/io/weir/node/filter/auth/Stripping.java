package io.weir.node.filter.auth;

import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.FieldName;

/**
 * Strips credentials according to the policy. Authenticators use this instead of the exchange's own methods.
 *
 * @param keeps whether the policy forwards verified credentials
 */
record Stripping(boolean keeps) {
    void field(FilterContext exchange, FieldName name) {
        if (!keeps) {
            exchange.request().removeClientHeader(name);
        }
    }

    void parameter(FilterContext exchange, String name) {
        if (!keeps) {
            exchange.request().removeQueryParameter(name);
        }
    }

    void cookie(FilterContext exchange, String name) {
        if (!keeps) {
            exchange.request().removeCookie(name);
        }
    }
}
