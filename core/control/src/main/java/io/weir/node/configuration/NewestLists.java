package io.weir.node.configuration;

import io.weir.config.change.Consent;
import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Manifest;
import io.weir.config.parse.Parts;
import io.weir.node.admin.BundleService;
import io.weir.node.x509.RevocationLists;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.hash.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keeps a bundled file of revocation lists from going back in time, which would make revoked certificates valid again. Blocks. */
public final class NewestLists {
    private final BundleService bundles;

    /** By the path of a file of the next revision that has an older list than the live one: what it should have. */
    private final Map<String, byte[]> newest = new TreeMap<>();

    private final Parts next;

    public NewestLists(Configuration live, Parts next, BundleService bundles) {
        this.bundles = bundles;
        this.next = next;
        Map<String, Manifest> before = Parts.filesOf(live.text());
        if (before.isEmpty() || before.equals(next.files())) {
            return;
        }
        for (SecretRef list : CertificateUses.of(live.document()).revocations().keySet()) {
            if (list.kind() == SecretRef.Kind.BUNDLE) {
                String path = Bundle.path(list.name());
                read(before, path)
                        .ifPresent(now -> successors(path, before)
                                .forEach(other -> read(next.files(), other)
                                        .flatMap(text -> RevocationLists.withNewer(text, now))
                                        .ifPresent(text -> newest.put(other, text))));
            }
        }
    }

    /** The same path, or if that is gone the new files with its ending, one of which may take its place. */
    private Stream<String> successors(String path, Map<String, Manifest> before) {
        if (has(next.files(), path)) {
            return Stream.of(path);
        }
        String ending = path.substring(path.lastIndexOf('.') + 1);
        return next.files().values().stream()
                .flatMap(manifest -> manifest.files().keySet().stream())
                .filter(other -> other.endsWith(ending) && !has(before, other));
    }

    private static boolean has(Map<String, Manifest> manifests, String path) {
        return manifests.values().stream().anyMatch(manifest -> manifest.files().containsKey(path));
    }

    private Optional<byte[]> read(Map<String, Manifest> manifests, String path) {
        return manifests.values().stream()
                .filter(manifest -> manifest.files().containsKey(path))
                .findFirst()
                .map(manifest -> manifest.files().get(path))
                .flatMap(content -> bundles.read(content.sha256()));
    }

    /** For a change that brings its own files. */
    List<Consent> consents() {
        return newest.keySet().stream()
                .map(path -> new Consent(
                        path, Bundle.SCHEME + path + " has an older revocation list than the live revision"))
                .toList();
    }

    /** For a rollback or a restore: the lists that are given up while their authority stays trusted. */
    public static List<Consent> dropped(GatewayConfig live, GatewayConfig next) {
        Map<SecretRef, CertificateUses.Revocations> before =
                CertificateUses.of(live).revocations();
        if (before.isEmpty()) {
            return List.of();
        }
        CertificateUses after = CertificateUses.of(next);
        return before.entrySet().stream()
                .filter(list -> !after.revocations().containsKey(list.getKey())
                        && list.getValue().trust().stream().anyMatch(after.trusted()::containsKey))
                .map(list -> list.getKey().kind() == SecretRef.Kind.BUNDLE
                        ? Bundle.path(list.getKey().name())
                        : list.getKey().name())
                .map(name -> new Consent(name, "the certificates that " + name + " revokes become valid again"))
                .toList();
    }

    /** For a rollback or a restore: the next parts with the newest list of each issuer. */
    public Parts kept() {
        Parts kept = next;
        for (Map.Entry<String, byte[]> file : newest.entrySet()) {
            Manifest.Content content = new Manifest.Content(Sha256.hex(file.getValue()), file.getValue().length);
            if (bundles.size(content.sha256(), BundleService.Uploader.ADMIN).isEmpty()) {
                bundles.store(file.getValue(), BundleService.Uploader.ADMIN);
            }
            for (String part : next.files().keySet()) {
                SortedMap<String, Manifest.Content> files =
                        new TreeMap<>(kept.files(part).files());
                files.replace(file.getKey(), content);
                kept = kept.withFiles(part, new Manifest(files, kept.files(part).folders()));
            }
        }
        return kept;
    }
}
