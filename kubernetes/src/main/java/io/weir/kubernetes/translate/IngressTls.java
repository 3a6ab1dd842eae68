package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;
import static io.weir.kubernetes.translate.Json.texts;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The certificate of a host of Ingresses, and its rules for client certificates. The namespace that owns the host comes first. */
final class IngressTls {
    private static final String SECRET = "auth-tls-secret";
    private static final String VERIFY = "auth-tls-verify-client";
    private static final String MATCH = "auth-tls-match-cn";

    /**
     * @param subject a regular expression for the subject's name
     * @param passesPem whether backends get the whole certificate
     */
    record Clients(boolean required, Optional<String> subject, boolean passesPem) {}

    private final Inputs inputs;
    private final String host;
    private final List<IngressPath> paths;
    private final Function<IngressPath, Annotations> of;

    /** The first path of the owner that asks for client certificates. */
    private final Optional<IngressPath> asking;

    IngressTls(Inputs inputs, String host, List<IngressPath> paths, Function<IngressPath, Annotations> of) {
        this.inputs = inputs;
        this.host = host;
        this.of = of;
        String owner = paths.getFirst().ingress().namespace();
        this.paths = paths.stream()
                .sorted(Comparator.comparing(path -> !path.ingress().namespace().equals(owner)))
                .toList();
        asking = paths.stream()
                .filter(path -> path.ingress().namespace().equals(owner)
                        && asks(path)
                        && Scopes.of(inputs, owner).paths().isEmpty())
                .findFirst();
    }

    private boolean asks(IngressPath path) {
        Annotations annotations = of.apply(path);
        return path.type() != IngressPath.Type.WWW
                && !annotations.text(VERIFY).equals(Optional.of("off"))
                && Stream.of(SECRET, VERIFY, MATCH)
                        .anyMatch(name -> annotations.text(name).isPresent());
    }

    /** Whether the Ingress has TLS for the host, even if its certificate is missing. */
    boolean isWanted(IngressPath path) {
        return entry(path).isPresent() || asks(path);
    }

    Optional<Clients> clients() {
        return asking.map(of)
                .map(annotations -> new Clients(
                        annotations.text(VERIFY).orElse("on").equals("on"),
                        annotations.text(MATCH),
                        annotations.flag("auth-tls-pass-certificate-to-upstream", false)));
    }

    /** Whether the host has the rules for client certificates that this path asks for. */
    boolean honours(IngressPath path) {
        return !asks(path)
                || asking.filter(first -> first.ingress()
                                        .namespace()
                                        .equals(path.ingress().namespace())
                                && Stream.of(SECRET, VERIFY, MATCH)
                                        .allMatch(name -> of.apply(first)
                                                .text(name)
                                                .equals(of.apply(path).text(name))))
                        .isPresent();
    }

    /** Empty without a usable certificate. */
    Optional<Listener.Tls> settings() {
        return certificate()
                .map(certificate ->
                        new Listener.Tls(List.of(certificate), Optional.empty(), false, asking.flatMap(this::client)));
    }

    private Optional<Secrets.Named> certificate() {
        Optional<Secrets.Named> fallback =
                inputs.settings().defaultCertificate().flatMap(this::defaultCertificate);
        for (IngressPath path : paths) {
            try {
                Optional<JsonNode> entry = entry(path);
                Optional<ObjectKey> secret = entry.flatMap(one -> secret(path, one));
                if (secret.isPresent()) {
                    return Optional.of(Secrets.certificate(inputs, secret.get()));
                }
                if (entry.isPresent() && fallback.isEmpty()) {
                    throw Problem.unsupported(
                            "tls has no secretName, and weir.kubernetes.default-certificate names no valid Secret");
                }
            } catch (Problem.Failure e) {
                of.apply(path)
                        .warn(
                                "InvalidCertificate",
                                "there is no certificate for " + host + (fallback.isPresent() ? " but the default" : "")
                                        + ": " + e.getMessage());
            }
        }
        return fallback;
    }

    private Optional<Secrets.Named> defaultCertificate(ObjectKey secret) {
        try {
            return Optional.of(Secrets.certificate(inputs, secret));
        } catch (Problem.Failure _) {
            return Optional.empty();
        }
    }

    private static Optional<ObjectKey> secret(IngressPath path, JsonNode entry) {
        return Json.text(entry.path("secretName")).map(name -> path.ingress().sibling(Kind.SECRET, name));
    }

    /** By {@code hosts}, else by the names in the certificates, else one without hosts. */
    private Optional<JsonNode> entry(IngressPath path) {
        List<JsonNode> entries =
                items(inputs.find(path.ingress()).orElseThrow().spec().path("tls"));
        String wildcard = host.replaceFirst("^[^.]+", "*");
        return Stream.<Predicate<JsonNode>>of(
                        entry -> texts(entry.path("hosts")).contains(host),
                        entry -> texts(entry.path("hosts")).contains(wildcard),
                        entry -> secret(path, entry).stream()
                                .flatMap(secret -> Secrets.hosts(inputs, secret).stream())
                                .anyMatch(name -> name.equals(host) || name.equals(wildcard)),
                        entry -> entry.path("hosts").isEmpty())
                .flatMap(fits -> entries.stream().filter(fits))
                .findFirst();
    }

    private Optional<Listener.SiteClient> client(IngressPath path) {
        Annotations annotations = of.apply(path);
        try {
            String mode = annotations.text(VERIFY).orElse("on");
            if (!mode.matches("on|optional")) {
                throw Annotations.invalid(VERIFY, "on, optional or off");
            }
            ObjectKey secret =
                    annotations.secret(SECRET).orElseThrow(() -> Annotations.invalid(VERIFY, SECRET + " beside it"));
            Fragment needs = new Fragment();
            ObjectNode fields = mapping(
                    "trust",
                            Secrets.trust(secret, Secrets.requireCertificates(inputs, secret, "ca.crt"))
                                    .addTo(needs),
                    "mode", mode.equals("on") ? "required" : "optional",
                    "crl",
                            Secrets.find(inputs, secret).node().path("data").has("ca.crl")
                                    ? Optional.of(Secrets.revocations(inputs, secret, needs))
                                    : Optional.empty());
            return Optional.of(new Listener.SiteClient(fields, needs));
        } catch (Problem.Failure e) {
            annotations.warn(
                    "InvalidAnnotation", "client certificates cannot be verified for " + host + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}
