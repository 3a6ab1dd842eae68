package io.weir.node.invitations;

import io.weir.config.formation.InvitedSettings;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ValueParsers;
import io.weir.node.certificates.PemText;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The files in the folder of the {@link InvitedSettings}. Each is replaced atomically. Blocks. */
record InvitedFiles(InvitedSettings layer) {
    /** The id of the cluster, and on a second line that of the invitation. */
    private static final String JOINED = "joined";

    /** Exists from the first request of a join until its end, so that a repeated join is the same applicant. */
    private static final String APPLICANT = "joining.key";

    /** Peer ports of other nodes, one on each line. */
    private static final String PEERS = "peers";

    /** @param publicKey its SubjectPublicKeyInfo, in base64 */
    record ApplicantKey(String publicKey, String privatePem) {
        /** See {@link JoinMessages.Request#proof}. */
        String proofFor(JoinToken token) throws IOException {
            try {
                Signature signature = Signature.getInstance(JoinMessages.PROOF_ALGORITHM);
                signature.initSign(JoinTexts.read(privatePem, APPLICANT).key());
                signature.update(token.keyHash().getBytes(StandardCharsets.US_ASCII));
                return Base64.getEncoder().encodeToString(signature.sign());
            } catch (GeneralSecurityException e) {
                throw new IOException("the file " + APPLICANT + " in the data directory is damaged. Delete it", e);
            }
        }

        @Override
        public String toString() {
            return "a key";
        }
    }

    static InvitedFiles in(Path dataDir) {
        return new InvitedFiles(new InvitedSettings(dataDir));
    }

    boolean isJoining() {
        return Files.exists(layer.folder().resolve(APPLICANT));
    }

    /** The key of an interrupted join, or else a new one that is not stored yet. */
    ApplicantKey applicantKey() throws IOException {
        String[] parts = read(APPLICANT).split("\n", 2);
        if (parts.length == 2) {
            return new ApplicantKey(parts[0], parts[1]);
        }
        KeyPair keys = ClusterAuthority.newKeys();
        return new ApplicantKey(
                Base64.getEncoder().encodeToString(keys.getPublic().getEncoded()), Pem.of(keys.getPrivate()));
    }

    void beginJoin(ApplicantKey key) throws IOException {
        write(layer.folder().resolve(APPLICANT), key.publicKey + "\n" + key.privatePem);
    }

    void endJoin() throws IOException {
        Files.deleteIfExists(layer.folder().resolve(APPLICANT));
    }

    /** Empty if there is none. */
    String cluster() throws IOException {
        return read(JOINED).lines().findFirst().orElse("");
    }

    /** Empty if there is none. */
    String invitation() throws IOException {
        return read(JOINED).lines().skip(1).findFirst().orElse("");
    }

    void writeJoined(String cluster, String invitation) throws IOException {
        write(layer.folder().resolve(JOINED), cluster + "\n" + invitation + "\n");
    }

    /** Empty if the file is missing or damaged. */
    Optional<PemText> credential() {
        try {
            return Optional.of(JoinTexts.read(read(layer.tls().certificate()), ""))
                    .filter(text -> text.key() != null && !text.certificates().isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    void writeCredential(String pem) throws IOException {
        write(layer.tls().certificate(), pem);
    }

    List<X509Certificate> trust() throws IOException {
        return JoinTexts.read(read(layer.tls().trust()), layer.tls().trust().toString())
                .certificates();
    }

    void writeTrust(String pem) throws IOException {
        write(layer.tls().trust(), pem);
    }

    List<HostPort> peers() throws IOException {
        return read(PEERS)
                .lines()
                .flatMap(line -> ValueParsers.hostPort(line).stream())
                .toList();
    }

    void writePeers(List<HostPort> peers) throws IOException {
        write(
                layer.folder().resolve(PEERS),
                peers.stream().map(peer -> peer + "\n").collect(Collectors.joining()));
    }

    /** The last step: it makes the node an invited one. */
    void writeSettings(Map<String, String> settings) throws IOException {
        write(layer.file(), InvitedSettings.text(settings));
    }

    private String read(String name) throws IOException {
        return read(layer.folder().resolve(name));
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }

    private void write(Path file, String text) throws IOException {
        if (!read(file).equals(text)) {
            PrivateFiles.createFolder(layer.folder());
            PrivateFiles.replace(file, StandardCharsets.UTF_8.encode(text));
        }
    }
}
