package io.weir.node.filter.auth;

import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.FieldName;

/**
 * Takes credentials out of what is forwarded, as the policy wants it. Authenticators use this instead of the exchange's own
 * methods.
 *
 * @param keeps the policy forwards credentials: nothing that is examined is taken out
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
