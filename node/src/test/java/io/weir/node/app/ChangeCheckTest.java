package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeCheckTest {
    private static final String OPEN = """
            weir: 1
            policies: [{name: office, address: {allow: [10.0.0.0/8]}}]
            routes: [{name: r, match: {path: /}, policies: [], respond: {status: 200}}]
            """;
    private static final String GUARDED = OPEN.replace("[],", "[office],");

    @TempDir
    Path folder;

    private String check(String old, String next, boolean noNewAccess) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = ChangeCheck.run(
                List.of(Files.writeString(folder.resolve("old.yaml"), old)),
                (same, _) -> same,
                ConfigReader.read(next, "weir.yaml").orThrow(),
                noNewAccess,
                new PrintStream(out, true, UTF_8));
        return status + " " + out.toString(UTF_8).strip();
    }

    @Test
    void failsOnlyForAGainThatIsNotWanted() throws IOException {
        assertThat(check(GUARDED, OPEN, false)).isEqualTo("0 new access to route r: anyone from outside 10.0.0.0/8");
        assertThat(check(GUARDED, OPEN, true)).startsWith("1 ");
        assertThat(check(OPEN, GUARDED, true)).isEqualTo("0 Nobody gains access.");
        assertThat(check("weir: 2", OPEN, true)).startsWith("2 ").contains("old.yaml:1");
    }
}
