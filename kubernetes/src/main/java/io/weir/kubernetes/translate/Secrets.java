package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns the content of Secrets and ConfigMaps into {@code secret:} references. The content stays out of the part. */
final class Secrets {
    static final String INVALID_AUTHORITY = "InvalidCACertificateRef";
    static final String NO_AUTHORITY = "NoValidCACertificate";

    private static final String INVALID = "InvalidSecret";
    private static final int DNS_NAME = 2;
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([^,]+)");

    /** A name or reference for the configuration, with what it needs in the part. */
    record Named(String name, Fragment fragment) {
        String addTo(Fragment target) {
            target.addAll(fragment);
            return name;
        }
    }

    /**
     * @param trust the valid references together; empty if there is none
     * @param problem of the first invalid reference
     */
    record Authorities(Optional<Named> trust, Optional<Problem> problem) {}

    private Secrets() {}

    /** The value of a key in ISO 8859-1. */
    static String value(Inputs inputs, ObjectKey object, String key) {
        JsonNode value = find(inputs, object).node().path("data").path(key);
        if (!value.isString()) {
            throw Problem.failure(INVALID, object + " has no key " + key);
        }
        try {
            byte[] bytes = object.kind() == Kind.SECRET
                    ? Base64.getDecoder().decode(value.asString(""))
                    : value.asString("").getBytes(StandardCharsets.UTF_8);
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException _) {
            throw Problem.failure(INVALID, key + " of " + object + " is not base64");
        }
    }

    static Resource find(Inputs inputs, ObjectKey object) {
        return inputs.find(object).orElseThrow(() -> Problem.failure(INVALID, object + " does not exist"));
    }

    /** By version, because a digest would let readers of the configuration guess short secrets. */
    static String id(Inputs inputs, ObjectKey secret, String key) {
        return secret.namespace() + "/" + secret.name() + "/" + key + "@"
                + find(inputs, secret).metadata().path("resourceVersion").asString("0");
    }

    static String reference(Inputs inputs, ObjectKey secret, String key, Fragment target) {
        return target.addSecret(id(inputs, secret, key), value(inputs, secret, key));
    }

    /**
     * The certificate that a reference of Gateway API names.
     *
     * @param invalid the reason for all problems except a missing permission
     */
    static Named certificate(Inputs inputs, ObjectKey from, JsonNode reference, String invalid) {
        if (!Kind.of(reference, Kind.SECRET).equals(Optional.of(Kind.SECRET))) {
            throw Problem.failure(
                    invalid,
                    "the reference to " + reference.path("name").asString("")
                            + " must be to a Secret of the core group");
        }
        ObjectKey secret = from.resolve(Kind.SECRET, reference);
        Permissions.require(inputs, from, secret);
        try {
            return certificate(inputs, secret);
        } catch (Problem.Failure e) {
            throw Problem.failure(invalid, e.problem().message());
        }
    }

    /** Nodes check the rest, such as whether the key belongs to the certificate. */
    static Named certificate(Inputs inputs, ObjectKey secret) {
        requireCertificates(inputs, secret, "tls.crt");
        if (!value(inputs, secret, "tls.key").contains("PRIVATE KEY-----")) {
            throw Problem.failure(INVALID, "tls.key of " + secret + " is not a private key in PEM");
        }
        inputs.rejected(new Item(Item.CERTIFICATES, secret.itemName())).ifPresent(reason -> {
            throw Problem.failure(INVALID, secret + ": " + reason);
        });
        Fragment fragment = new Fragment();
        ObjectNode fields = mapping(
                "chain",
                reference(inputs, secret, "tls.crt", fragment),
                "key",
                reference(inputs, secret, "tls.key", fragment));
        return new Named(fragment.add(Item.CERTIFICATES, secret.itemName(), secret, fields), fragment);
    }

    /** @param invalidKind the reason for a reference to something other than a ConfigMap or a Secret */
    static Authorities authorities(Inputs inputs, ObjectKey from, JsonNode references, String invalidKind) {
        List<String> bundles = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        for (JsonNode reference : references) {
            try {
                Kind kind = Kind.of(reference, Kind.CONFIG_MAP)
                        .filter(one -> one == Kind.CONFIG_MAP || one == Kind.SECRET)
                        .orElseThrow(() -> Problem.failure(
                                invalidKind,
                                "the kind " + reference.path("kind").asString("") + " of "
                                        + reference.path("name").asString("")
                                        + " is not supported; expected ConfigMap or Secret"));
                ObjectKey source = from.resolve(kind, reference);
                Permissions.require(inputs, from, source);
                bundles.add(requireCertificates(inputs, source, "ca.crt"));
            } catch (Problem.Failure e) {
                Problem problem = e.problem();
                problems.add(
                        problem.reason().equals(INVALID) ? new Problem(INVALID_AUTHORITY, problem.message()) : problem);
            }
        }
        return new Authorities(
                bundles.isEmpty() ? Optional.empty() : Optional.of(trust(from, String.join("\n", bundles))),
                problems.stream().findFirst());
    }

    static Named trust(ObjectKey user, String bundle) {
        Fragment fragment = new Fragment();
        return new Named(fragment.addSecret(user.namespace() + "/ca.crt@" + Json.digest(bundle), bundle), fragment);
    }

    /** Returns the PEM text. */
    static String requireCertificates(Inputs inputs, ObjectKey object, String key) {
        String pem = value(inputs, object, key);
        if (!inputs.derived(List.of("pem", pem), () -> !certificates(pem).isEmpty())) {
            throw Problem.failure(INVALID, key + " of " + object + " has no certificate in PEM");
        }
        return pem;
    }

    /** The DNS names of the Secret's certificate, or else its common name. None if it has no valid certificate. */
    static List<String> hosts(Inputs inputs, ObjectKey secret) {
        try {
            String pem = requireCertificates(inputs, secret, "tls.crt");
            return inputs.derived(
                    List.of("hosts", pem), () -> hosts(certificates(pem).getFirst()));
        } catch (Problem.Failure _) {
            return List.of();
        }
    }

    private static List<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            Stream<String> hosts = names == null
                    ? COMMON_NAME
                            .matcher(certificate.getSubjectX500Principal().getName())
                            .results()
                            .map(name -> name.group(1))
                    : names.stream()
                            .filter(name -> name.get(0).equals(DNS_NAME))
                            .map(name -> String.valueOf(name.get(1)));
            return hosts.map(host -> host.toLowerCase(Locale.ROOT)).toList();
        } catch (CertificateException _) {
            return List.of();
        }
    }

    /** The reference to {@code ca.crl}. It is checked here, since a node would reject the listener of all hosts for it. */
    static String revocations(Inputs inputs, ObjectKey secret, Fragment target) {
        List<X509Certificate> authorities = certificates(value(inputs, secret, "ca.crt"));
        try {
            List<X509CRL> lists =
                    Pem.revocationLists(value(inputs, secret, "ca.crl").getBytes(StandardCharsets.ISO_8859_1));
            if (!lists.isEmpty() && lists.stream().allMatch(list -> isSigned(list, authorities))) {
                return reference(inputs, secret, "ca.crl", target);
            }
        } catch (IOException _) {
            // Reported below.
        }
        throw Problem.failure(INVALID, "ca.crl of " + secret + " is not a revocation list of its ca.crt");
    }

    private static boolean isSigned(X509CRL list, List<X509Certificate> authorities) {
        for (X509Certificate authority : authorities) {
            try {
                list.verify(authority.getPublicKey());
                return true;
            } catch (GeneralSecurityException _) {
                // Another authority may have signed it.
            }
        }
        return authorities.stream()
                .noneMatch(one -> one.getSubjectX500Principal().equals(list.getIssuerX500Principal()));
    }

    private static List<X509Certificate> certificates(String pem) {
        try {
            return Pem.certificates(Pem.text(pem.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IOException _) {
            return List.of();
        }
    }
}
