package io.weir.node.decide.certificate;

import io.weir.config.model.Certificate.Source.Acme;
import io.weir.protocol.hash.Sha256;
import java.util.List;
import java.util.TreeSet;

/**
 * Digests of an order's settings, stable across nodes and releases.
 *
 * @param all covers all settings; a change allows an immediate retry
 * @param result covers those that affect the certificate; a change replaces it
 */
public record OrderTerms(String all, String result) {
    private static final int LENGTH = 32;

    public static OrderTerms of(Acme acme) {
        List<Object> result = List.of(acme.directory(), new TreeSet<>(acme.hosts()), acme.key());
        return new OrderTerms(
                digest(List.of(result, acme.contact(), acme.challenge(), acme.trust(), acme.account())),
                digest(result));
    }

    /** The account id. Orders with the same directory, contact and external account share one. */
    public static String account(Acme acme) {
        return digest(List.of(acme.directory(), acme.contact(), acme.account().map(one -> one.keyId())));
    }

    private static String digest(List<Object> parts) {
        return Sha256.hex(parts.toString()).substring(0, LENGTH);
    }
}
