package io.weir.config;

import io.weir.config.parse.AddressPolicyReader;
import io.weir.config.parse.AuthenticateReader;
import io.weir.config.parse.AuthorizeReader;
import io.weir.config.parse.ConcurrencyReader;
import io.weir.config.parse.ErrorPolicyReader;
import io.weir.config.parse.HeaderEditsReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.RateLimitReader;
import io.weir.config.parse.RewriteReader;
import java.util.List;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Registers the kinds of policies whose readers are in this module, unless the features that usually do so are on the class path. */
public final class OwnKinds implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        if (PolicyKind.providers().isEmpty()) {
            PolicyKind.register(() -> List.of(
                    ErrorPolicyReader.ERRORS,
                    HeaderEditsReader.KIND,
                    RewriteReader.ADD_HEADERS,
                    RewriteReader.REWRITE,
                    ErrorPolicyReader.MAINTENANCE,
                    AddressPolicyReader.KIND,
                    AuthenticateReader.KIND,
                    AuthorizeReader.KIND,
                    ConcurrencyReader.KIND,
                    RateLimitReader.KIND));
        }
    }
}
