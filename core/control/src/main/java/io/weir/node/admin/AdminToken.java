package io.weir.node.admin;

import io.weir.config.parse.NamedFiles;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;

/** The node's admin API token. Only the path of its file is ever printed. */
public final class AdminToken {
    private static final String SETTING = "weir.admin.token-file";
    private static final int RANDOM_BYTES = 32;
    private static final int MIN_CHARACTERS = 16;

    private final byte[] digest;

    private AdminToken(String token) {
        this.digest = Sha256.of(token);
    }

    /** @param token as clients send it */
    public static AdminToken of(String token) {
        return new AdminToken(token);
    }

    /**
     * Reads the token from {@code file}, or creates the file with a new token and owner-only access.
     *
     * @throws IOException naming the file, if it cannot be read or created or holds no token
     */
    public static AdminToken inFile(Path file) throws IOException {
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            // Set permissions at creation, so that other users can never open the file.
            Files.createFile(file, PrivateFiles.attributes(file));
            Files.writeString(file, random() + "\n");
        } catch (FileAlreadyExistsException _) {
            // The usual case after the first start.
        } catch (IOException e) {
            throw new IOException(SETTING + ": " + NamedFiles.unwritable(file, e), e);
        }
        String token = NamedFiles.text(SETTING, file).strip();
        if (token.length() < MIN_CHARACTERS || !token.chars().allMatch(c -> c > ' ' && c < 127)) {
            throw new IOException(SETTING + ": " + file + " holds no admin token (expected at least " + MIN_CHARACTERS
                    + " visible ASCII characters on one line; remove the file to have a new one made)");
        }
        return new AdminToken(token);
    }

    private static String random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Compares in constant time. */
    boolean matches(String candidate) {
        return MessageDigest.isEqual(digest, Sha256.of(candidate));
    }

    /** SHA-256 of the token. */
    public byte[] digest() {
        return digest.clone();
    }
}
