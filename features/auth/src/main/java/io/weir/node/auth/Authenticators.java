package io.weir.node.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.consumers.UniqueValue;
import io.weir.node.x509.decide.ClientCertificateNames;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.value.Unicode;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Makes the authenticator of each kind of credential. */
final class Authenticators {
    private Authenticators() {}

    static Authenticator of(Credential credential, AuthenticatorContext parts) {
        return switch (credential) {
            case Credential.ApiKey key -> new ApiKeyAuthenticator(key, parts);
            case Credential.Basic basic -> new BasicAuthenticator(basic, parts);
            case Credential.Jwt jwt -> TokenAuthenticator.of(jwt, parts);
            case Credential.Introspection introspection -> TokenAuthenticator.of(introspection, parts);
            case Credential.Oidc oidc -> new OidcAuthenticator(oidc, parts);
            case Credential.ForwardAuth forward -> new ForwardAuthenticator(forward, parts);
            case Credential.Signature signature -> new SignatureAuthenticator(signature, parts);
            case Credential.Hmac hmac -> new HmacAuthenticator(hmac, parts);
            case Credential.Mtls mtls -> new MtlsAuthenticator(mtls, parts.consumers());
            case Credential.Anonymous anonymous -> new AnonymousAuthenticator(anonymous, parts.consumers());
        };
    }

    /**
     * Authenticates by the client certificate that the listener verified. A certificate that matches several consumers
     * identifies none. Results are cached per certificate.
     */
    static final class MtlsAuthenticator implements Authenticator {
        private static final int MAX = 10_000;

        private final Credential.By by;
        private final ConsumerIndex index;
        private final Map<String, Result> consumers = new HashMap<>();
        private final Cache<X509Certificate, Read> seen =
                Caffeine.newBuilder().weakKeys().maximumSize(MAX).build();

        /** A connection may outlive its certificate. */
        private record Read(Result result, long endMillis, long version) {}

        MtlsAuthenticator(Credential.Mtls mtls, ConsumerIndex consumers) {
            by = mtls.by();
            index = consumers;
            for (Consumer consumer : consumers.all()) {
                for (String certificate : consumer.certificates()) {
                    String name = ClientCertificateNames.declared(by, certificate);
                    this.consumers.put(name, owner(consumer, name));
                }
            }
            if (by == Credential.By.SUBJECT_CN) {
                for (Consumer consumer : consumers.all()) {
                    this.consumers.putIfAbsent(
                            consumer.name(), new Result.ValidCredential(consumers.configured(consumer.name(), "mtls")));
                }
            }
        }

        private Result owner(Consumer consumer, String name) {
            Credential.By kind = by; // the identity must not refer to this object
            return new Result.ValidCredential(index.identity(consumer, "mtls", holder -> declares(holder, kind, name)));
        }

        private static boolean declares(Consumer consumer, Credential.By by, String name) {
            return consumer.certificates().stream()
                    .anyMatch(own -> ClientCertificateNames.declared(by, own).equals(name));
        }

        @Override
        public Result authenticate(FilterContext exchange, AuthCallback later) {
            ClientTls tls = exchange.tls();
            if (tls == null || tls.clientChain().isEmpty()) {
                return Result.ABSENT;
            }
            X509Certificate certificate = tls.clientChain().getFirst();
            Read read = seen.getIfPresent(certificate);
            if (read == null || read.version != index.stored().version()) {
                read = read(certificate);
                seen.put(certificate, read);
            }
            return exchange.clock().millis() <= read.endMillis() ? read.result() : Result.WRONG;
        }

        private Read read(X509Certificate certificate) {
            long version = index.stored().version();
            return new Read(
                    whose(certificate), certificate.getNotAfter().toInstant().toEpochMilli(), version);
        }

        private Result whose(X509Certificate certificate) {
            Map<String, Result> found = new HashMap<>();
            for (String name : ClientCertificateNames.of(by, certificate)) {
                if (whose(Unicode.normalize(name)) instanceof Result.ValidCredential known) {
                    found.put(known.identity().consumer().name(), known);
                }
            }
            return found.size() == 1 ? found.values().iterator().next() : Result.WRONG;
        }

        private Result whose(String name) {
            Optional<Consumer> stored =
                    index.stored().find(UniqueValue.certificate(name)).filter(owner -> declares(owner, by, name));
            if (stored.isPresent()) {
                return owner(stored.get(), name);
            }
            Result configured = consumers.get(name);
            if (configured != null && !index.isReplaced(configured)) {
                return configured;
            }
            return by == Credential.By.SUBJECT_CN && index.stored().has(name)
                    ? new Result.ValidCredential(index.named(name, "mtls"))
                    : Result.WRONG;
        }

        @Override
        public String challenge(boolean wrong) {
            return "ClientCertificate realm=\"weir\"";
        }
    }

    /** Admits requests without a credential. {@link CredentialCheck} excludes those with an invalid one. */
    static final class AnonymousAuthenticator implements Authenticator {
        static final String METHOD = "anonymous";

        private final Result result;
        private final ConsumerIndex consumers;

        AnonymousAuthenticator(Credential.Anonymous anonymous, ConsumerIndex consumers) {
            this.consumers = consumers;
            result = anonymous
                    .consumer()
                    .<Result>map(name -> new Result.ValidCredential(consumers.configured(name, METHOD)))
                    .orElse(Result.NOBODY);
        }

        @Override
        public Result authenticate(FilterContext exchange, AuthCallback later) {
            return consumers.current(result);
        }

        @Override
        public String challenge(boolean wrong) {
            return "";
        }
    }
}
