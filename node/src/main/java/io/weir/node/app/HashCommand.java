package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Syntax;
import io.weir.node.auth.decide.Passwords;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.text.SavedText;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.concurrent.Callable;

/** {@code weir hash}: reads a one-line secret and prints its hash for the configuration. */
final class HashCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax("hash", "key|password", """
            Reads a secret from standard input (one line) and prints its hash for the configuration.
            A key is for api-keys[].sha256, and a password for basic.password.""");

    private static final int MAX_LENGTH = 1024;

    /** Named as on the command line. */
    enum Secret {
        key,
        password
    }

    private final Secret secret;

    HashCommand(Arguments given) {
        secret = Secret.valueOf(given.operand(0));
    }

    @Override
    public Integer call() throws IOException {
        byte[] line;
        try {
            line = line(System.in);
        } catch (SavedText.NotTextException e) {
            System.err.println("weir: the standard input: " + e.getMessage());
            return 1;
        }
        if (line.length == 0) {
            System.err.println("weir: nothing to hash: standard input is empty");
            return 1;
        }
        int longest = secret == Secret.password ? Passwords.MAX_LENGTH : MAX_LENGTH;
        if (line.length > longest) {
            System.err.println("weir: longer than " + longest + " bytes: no client could sign in with it");
            return 1;
        }
        System.out.println(secret == Secret.password ? password(line) : Sha256.hex(line));
        return 0;
    }

    private static String password(byte[] line) {
        byte[] salt = new byte[16];
        new SecureRandom().nextBytes(salt);
        return Passwords.hash(line, salt);
    }

    /** The first line as UTF-8, without its terminator. It reads no further, since a user may be typing. */
    static byte[] line(InputStream typed) throws IOException {
        InputStream in = new BufferedInputStream(typed);
        in.mark(2);
        byte[] start = {(byte) in.read(), 0};
        start[1] = start[0] < 0 ? (byte) in.read() : 0;
        in.reset();
        Reader text = new InputStreamReader(in, SavedText.charset(start));
        StringBuilder line = new StringBuilder();
        for (int c = text.read(); c >= 0 && c != '\n' && line.length() <= MAX_LENGTH + 1; c = text.read()) {
            if (c == 0 || c == 0xfffd) {
                throw new SavedText.NotTextException(1);
            }
            line.append((char) c);
        }
        return line.toString().replaceAll("\\A" + SavedText.MARK + "|\r\\z", "").getBytes(StandardCharsets.UTF_8);
    }
}
