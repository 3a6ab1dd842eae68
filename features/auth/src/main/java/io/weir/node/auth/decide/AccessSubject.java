package io.weir.node.auth.decide;

import io.weir.config.expression.Expression;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** The request and caller attributes that access rules test. Expressions look up others by name. */
public interface AccessSubject extends Expression.Values {
    /** Whether the caller has an identity, from a credential or an anonymous policy. */
    boolean isKnown();

    /** Whether the identity comes from a credential. */
    boolean isAuthenticated();

    /** Unknown if the issuer omitted some groups. */
    Ternary inGroup(String group);

    boolean hasScope(String scope);

    /** The claim's JSON value, or null. */
    @Nullable
    Object claim(String name);

    /** Empty if the caller is unidentified. */
    String consumer();

    /** Empty when there is none. */
    String plan();

    /** The same request and claims from a consumer with a name and a group that no rule has, and without plan, scopes and metadata. */
    AccessSubject asStranger();

    /** The method's token. */
    String method();

    /** The client's verified certificate, or null. */
    @Nullable
    X509Certificate certificate();
}
