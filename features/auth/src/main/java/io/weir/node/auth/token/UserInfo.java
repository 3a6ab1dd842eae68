package io.weir.node.auth.token;

import io.weir.config.model.Credential;
import io.weir.node.state.HttpCalls;
import io.weir.policy.api.support.Claims;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the provider's UserInfo endpoint (OpenID Connect Core §5.3). Never blocks. */
final class UserInfo {
    private static final Logger LOG = LoggerFactory.getLogger(UserInfo.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BYTES = 512 * 1024;
    private static final String VERIFIED = "_verified";

    private final Credential.Oidc policy;
    private final ProviderClient client;
    private final URI endpoint;
    private final String accessToken;

    private UserInfo(Credential.Oidc policy, ProviderClient client, URI endpoint, String accessToken) {
        this.policy = policy;
        this.client = client;
        this.endpoint = endpoint;
        this.accessToken = accessToken;
    }

    /** Empty without an endpoint, or without an access token in the response of the token endpoint. */
    static Optional<UserInfo> of(
            Credential.Oidc policy, ProviderClient client, Optional<URI> endpoint, Map<String, Object> response) {
        return response.get("access_token") instanceof String token
                        && token.chars().allMatch(c -> c >= ' ' && c <= '~')
                ? endpoint.map(uri -> new UserInfo(policy, client, uri, token))
                : Optional.empty();
    }

    static HttpCalls.Call request(URI endpoint, String accessToken, Duration timeout) {
        return HttpCalls.Call.get(endpoint, timeout, MAX_BYTES, List.of())
                .withFields(Map.of("Authorization", "Bearer " + accessToken, "Accept", "application/json"));
    }

    CompletionStage<Map<String, Object>> fetch() {
        HttpCalls.Call call = request(endpoint, accessToken, TIMEOUT);
        return client.send(call, policy.keys().trust()).thenApply(reply -> {
            Map<String, Object> claims = reply.status() == 200 ? StrictJson.object(reply.body()) : null;
            if (claims == null) {
                throw new CompletionException(new IOException(
                        endpoint + " returned " + (reply.status() == 200 ? "no JSON object" : reply.status())));
            }
            return claims;
        });
    }

    /** Adds those of the policy's {@code claims} that the ID token lacks. Never fails: a login does not depend on them. */
    CompletionStage<Map<String, Object>> complete(Map<String, Object> idToken) {
        if (policy.claims().stream().allMatch(name -> Claims.at(idToken, name) != null)) {
            return CompletableFuture.completedFuture(idToken);
        }
        return CompletableFuture.completedFuture(this)
                .thenCompose(UserInfo::fetch)
                .thenApply(fetched -> merge(idToken, fetched, policy.claims()))
                .exceptionally(failure -> {
                    LOG.warn(
                            "a session at {} has only the claims of its ID token: {}",
                            policy.issuer(),
                            KeySource.reason(failure));
                    return idToken;
                });
    }

    static Map<String, Object> merge(Map<String, Object> idToken, Map<String, Object> fetched, List<String> wanted) {
        if (!Claims.text(idToken, "sub").equals(Claims.text(fetched, "sub"))) { // §5.3.2
            throw new CompletionException(new IOException("UserInfo describes another subject"));
        }
        Map<String, Object> all = new HashMap<>(idToken);
        for (String name : wanted) {
            Object value = Claims.at(fetched, name);
            if (value != null && Claims.at(idToken, name) == null && !verifiesAnother(name, idToken, fetched)) {
                all.put(name, value);
                // Without its flag, an address that is not verified would count as verified.
                all.compute(name + VERIFIED, (flag, _) -> Claims.at(fetched, flag));
            }
        }
        return all;
    }

    /** {@code email_verified} holds only for the {@code email} beside it. */
    private static boolean verifiesAnother(String name, Map<String, Object> idToken, Map<String, Object> fetched) {
        if (!name.endsWith(VERIFIED)) {
            return false;
        }
        String verified = name.substring(0, name.length() - VERIFIED.length());
        return idToken.containsKey(verified) && !Objects.equals(idToken.get(verified), fetched.get(verified));
    }
}
