package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Syntax;
import io.weir.node.auth.decide.Passwords;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.Arrays;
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
        byte[] line = line(System.in);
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

    /** Reads a line without its terminator. */
    private static byte[] line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b >= 0 && b != '\n' && line.size() <= MAX_LENGTH; b = in.read()) {
            line.write(b);
        }
        byte[] bytes = line.toByteArray();
        boolean carriage = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
        return carriage ? Arrays.copyOf(bytes, bytes.length - 1) : bytes;
    }
}
