import com.nimbusds.jose.JWSAlgorithm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** A token with RS256 for each of many users. They are outside of the heap, where they would slow the collections of a load generator. */
final class UserTokens {
    /** Signing takes minutes, so later runs use the same tokens for this time. */
    private static final Duration KEPT = Duration.ofDays(30);

    private final ByteBuf bytes = Unpooled.directBuffer();
    private final int[] starts;

    /** Puts the issuer's public keys into the lab's folder. */
    UserTokens(Lab lab, int users) throws IOException {
        Path folder = Files.createDirectories(lab.options.root().resolve("bench/.classes/tokens-" + users));
        Path file = folder.resolve("tokens");
        if (!Files.exists(file) || Files.getLastModifiedTime(file).toInstant().plus(KEPT).isBefore(Instant.now())) {
            sign(file, users);
        }
        for (String keys : List.of("jwks.json", "rsa.pem")) {
            Files.copy(folder.resolve(keys), lab.work.resolve(keys));
        }
        starts = new int[users + 1];
        List<String> tokens = Files.readAllLines(file);
        for (int user = 0; user < users; user++) {
            starts[user + 1] = starts[user] + bytes.writeCharSequence(tokens.get(user), StandardCharsets.US_ASCII);
        }
    }

    private static void sign(Path file, int users) throws IOException {
        System.out.println("signing " + users + " tokens");
        Tokens issuer = new Tokens(file.getParent());
        List<String> tokens = IntStream.range(0, users)
                .parallel()
                .mapToObj(user -> {
                    try {
                        return issuer.issue(JWSAlgorithm.RS256, "user-" + user, KEPT.plusDays(1));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .toList();
        Files.move(Files.write(file.resolveSibling("unfinished"), tokens), file, StandardCopyOption.REPLACE_EXISTING);
    }

    String text(int user) {
        return bytes.toString(starts[user], starts[user + 1] - starts[user], StandardCharsets.US_ASCII);
    }

    void write(int user, ByteBuf to) {
        to.writeBytes(bytes, starts[user], starts[user + 1] - starts[user]);
    }
}
