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

    /** The same header in every request. */
    record Fixed(String header, HeaderSecret value) implements BackendCredentials {
        @Override
        public List<SecretRef> secrets() {
            return List.of(value.from());
        }
    }

    /**
     * A bearer token from the client credentials grant (RFC 6749 §4.4).
     *
     * @param secret the client secret, or a private key in PEM
     * @param auth how the client secret is sent; empty for a private key (RFC 7523 §2.2)
     * @param resources RFC 8707
     */
    record OAuth2(
            URI tokenUrl,
            String clientId,
            SecretRef secret,
            Optional<Credential.ClientAuth> auth,
            Optional<String> keyId,
            List<String> scopes,
            Optional<String> audience,
            List<URI> resources,
            Optional<SecretRef> trust,
            Duration timeout)
            implements BackendCredentials {
        @Override
        public List<SecretRef> secrets() {
            return List.of(secret);
        }
    }

    /**
     * AWS Signature Version 4.
     *
     * @param clientHeaders the {@code x-amz-} headers that clients may send, in lower case; a name may end in {@code *}
     */
    record Aws(
            String service,
            String region,
            SecretRef accessKeyId,
            SecretRef secretAccessKey,
            Optional<SecretRef> sessionToken,
            int maxBodyBytes,
            List<String> clientHeaders)
            implements BackendCredentials {
        private static final Set<String> S3 = Set.of("s3", "s3-object-lambda", "s3-outposts");

        /** S3 accepts unsigned bodies, and has its own rules for paths. */
        public boolean isS3() {
            return S3.contains(service);
        }

        @Override
        public List<SecretRef> secrets() {
            return Stream.concat(Stream.of(accessKeyId, secretAccessKey), sessionToken.stream())
                    .toList();
        }
    }
}
