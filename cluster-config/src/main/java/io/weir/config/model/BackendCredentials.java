package io.weir.config.model;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** How the gateway authenticates to the endpoints of an upstream. */
public sealed interface BackendCredentials {
    List<SecretRef> secrets();

    /** Whether they differ for each caller. */
    default boolean isOfCaller() {
        return false;
    }

    /** The same header in every request. */
    record Fixed(String header, HeaderSecret value) implements BackendCredentials {
        @Override
        public List<SecretRef> secrets() {
            return List.of(value.from());
        }
    }

    /**
     * A bearer token from the client credentials grant (RFC 6749 §4.4), or from an exchange.
     *
     * @param clientId empty if the provider needs none
     * @param secret the client secret, or a private key in PEM; empty if an exchange needs none
     * @param auth how the client secret is sent; empty for a private key (RFC 7523 §2.2)
     * @param resources RFC 8707
     */
    record OAuth2(
            URI tokenUrl,
            String clientId,
            Optional<SecretRef> secret,
            Optional<Credential.ClientAuth> auth,
            Optional<String> keyId,
            List<String> scopes,
            Optional<String> audience,
            List<URI> resources,
            Optional<SecretRef> trust,
            Duration timeout,
            Optional<TokenExchange> exchange)
            implements BackendCredentials {
        @Override
        public List<SecretRef> secrets() {
            return Stream.concat(secret.stream(), exchange.flatMap(TokenExchange::subjectToken).stream())
                    .toList();
        }

        @Override
        public boolean isOfCaller() {
            return exchange.isPresent() && exchange.get().subjectToken().isEmpty();
        }
    }

    /**
     * RFC 8693.
     *
     * @param subjectToken the gateway's own; empty for that of the caller
     * @param type of the subject token, as a URI
     */
    record TokenExchange(Optional<SecretRef> subjectToken, String type) {}

    record AwsKey(SecretRef id, SecretRef secret, Optional<SecretRef> sessionToken) {}

    /** Whose role the temporary credentials of AWS have. */
    enum AwsRole {
        POD,
        MACHINE
    }

    /**
     * AWS Signature Version 4.
     *
     * @param key and {@code role} exclude each other
     * @param clientHeaders the {@code x-amz-} headers that clients may send, in lower case; a name may end in {@code *}
     */
    record Aws(
            String service,
            String region,
            Optional<AwsKey> key,
            Optional<AwsRole> role,
            int maxBodyBytes,
            List<String> clientHeaders)
            implements BackendCredentials {
        private static final Set<String> S3 = Set.of("s3", "s3-object-lambda", "s3-outposts");

        /** Stands for the credentials of a role wherever secrets are guarded. The environment says where they come from. */
        private static final SecretRef OF_ROLE = new SecretRef(SecretRef.Kind.ENV, "AWS_*");

        /** S3 accepts unsigned bodies, and has its own rules for paths. */
        public boolean isS3() {
            return S3.contains(service);
        }

        @Override
        public List<SecretRef> secrets() {
            return key.map(one -> Stream.concat(Stream.of(one.id(), one.secret()), one.sessionToken().stream())
                            .toList())
                    .orElse(List.of(OF_ROLE));
        }
    }
}
