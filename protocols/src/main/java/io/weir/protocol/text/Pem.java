package io.weir.protocol.text;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads and writes PEM (RFC 7468). Indentation, blank lines, comments and blocks of other kinds are skipped. Messages follow the name of
 * the file, and never quote it.
 */
public final class Pem {
    private static final String BEGIN = "-----BEGIN ";
    private static final Pattern BLOCK = Pattern.compile(
            "^[ \t\ufeff]*(" + BEGIN + "([^\r\n]*?)-----.*?-----END [^\r\n-]*-----)",
            Pattern.DOTALL | Pattern.MULTILINE);

    /** @param text without anything that a strict parser would reject */
    public record Block(String label, String text) {
        public byte[] der() {
            return Base64.getMimeDecoder().decode(text.replaceAll("(?m)^-----.*", ""));
        }

        @Override
        public String toString() {
            return label;
        }
    }

    private Pem() {}

    /** The blocks are ASCII. Without zeros and byte-order marks they are the same in each encoding, also in joined files. */
    public static String text(byte[] file) {
        return new String(file, UTF_8).replaceAll("[\\x00\ufffd\ufeff]", "");
    }

    public static boolean isPem(String text) {
        return text.contains(BEGIN);
    }

    /** @throws IOException if a block is cut off */
    public static List<Block> blocks(String joined) throws IOException {
        String text = joined.replace(
                "-----" + BEGIN, "-----\n" + BEGIN); // a file without a last line break, and the next one
        List<Block> blocks = BLOCK.matcher(text)
                .results()
                .map(block -> new Block(block.group(2), clean(block.group(1))))
                .toList();
        if (blocks.size()
                != clean(text).lines().filter(line -> line.startsWith(BEGIN)).count()) {
            throw new IOException("is not valid PEM");
        }
        return blocks;
    }

    private static String clean(String text) {
        return text.lines()
                .map(line -> line.replace(SavedText.MARK, "").strip())
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    public static List<X509Certificate> certificates(String text) throws IOException {
        return certificates(parts(text, "(X509 )?CERTIFICATE|PKCS7"));
    }

    /** The file may also be DER. */
    public static List<X509Certificate> certificates(byte[] file) throws IOException {
        String text = text(file);
        return isPem(text) ? certificates(text) : certificates(List.of(file));
    }

    private static List<X509Certificate> certificates(List<byte[]> parts) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            for (byte[] part : parts) {
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(part))
                        .forEach(one -> found.add((X509Certificate) one));
            }
        } catch (CertificateException e) {
            throw new IOException("is not a list of certificates in PEM form", e);
        }
        return List.copyOf(found);
    }

    /** The file may also be DER. */
    public static List<X509CRL> revocationLists(byte[] file) throws IOException {
        String text = text(file);
        List<X509CRL> found = new ArrayList<>();
        try {
            for (byte[] part : isPem(text) ? parts(text, "(X509 )?CRL|PKCS7") : List.of(file)) {
                CertificateFactory.getInstance("X.509")
                        .generateCRLs(new ByteArrayInputStream(part))
                        .forEach(one -> found.add((X509CRL) one));
            }
        } catch (CertificateException | CRLException e) {
            throw new IOException("is not a certificate revocation list in PEM form", e);
        }
        return List.copyOf(found);
    }

    private static List<byte[]> parts(String text, String labels) throws IOException {
        return blocks(text).stream()
                .filter(block -> block.label.matches(labels))
                .map(block -> block.text.getBytes(US_ASCII))
                .toList();
    }

    public static String of(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate one : certificates) {
                text.append(of("CERTIFICATE", one.getEncoded()));
            }
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException(e);
        }
        return text.toString();
    }

    /** PKCS #8. */
    public static String of(PrivateKey key) {
        return of("PRIVATE KEY", key.getEncoded());
    }

    public static String of(String label, byte[] der) {
        return BEGIN + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }
}
