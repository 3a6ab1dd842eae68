package io.weir.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupFileTest {
    private static final String PASSPHRASE = "zoë's passphrase";
    private static final int SEALED = BackupFile.CHUNK_BYTES + BackupFile.TAG_BYTES;
    private static final List<String> LARGE =
            new Random(1).longs(30_000).mapToObj(Long::toString).toList();

    @TempDir
    private Path folder;

    private byte[] write(String name, List<String> lines) throws IOException {
        BackupFile.write(folder.resolve(name), PASSPHRASE, 1, lines::forEach);
        return Files.readAllBytes(folder.resolve(name));
    }

    private List<String> read(byte[] bytes, String passphrase) throws IOException {
        List<String> lines = new ArrayList<>();
        BackupFile.open(Files.write(folder.resolve("copy"), bytes), List.of(passphrase))
                .read(lines::add);
        return lines;
    }

    private void assertRejected(byte[] bytes) {
        assertThatThrownBy(() -> read(bytes, PASSPHRASE)).isInstanceOf(CliException.class);
    }

    @Test
    void isPrivateSaltedAndReadBack() throws IOException {
        byte[] bytes = write("a", LARGE);
        assertThat(read(bytes, PASSPHRASE)).isEqualTo(LARGE);
        assertThat(new String(bytes, ISO_8859_1)).startsWith("weir-backup\1");
        assertThat(write("b", LARGE)).isNotEqualTo(bytes);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("a"))))
                .isEqualTo("rw-------");
    }

    @Test
    void isReadOnlyFromARegularFile() {
        assertThatThrownBy(() -> BackupFile.open(folder, List.of(PASSPHRASE)))
                .hasMessageContaining("is not a regular file");
    }

    @Test
    void needsThePassphraseInAnyNormalForm() throws IOException {
        byte[] bytes = write("a", List.of("é"));
        assertThat(read(bytes, PASSPHRASE.replace("ë", "e\u0308"))).containsExactly("é");
        assertThatThrownBy(() -> read(bytes, "another")).hasMessageContaining("passphrase is wrong");
    }

    @Test
    void rejectsEachChangedByteAndEachOtherLength() throws IOException {
        byte[] bytes = write("a", List.of("one", "two"));
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 1;
            assertRejected(changed);
            assertRejected(Arrays.copyOf(bytes, i));
        }
        assertRejected(Arrays.copyOf(bytes, bytes.length + 1));
    }

    @Test
    void rejectsMissingAndReorderedChunks() throws IOException {
        byte[] bytes = write("a", LARGE);
        int second = BackupFile.HEADER_BYTES + SEALED;
        assertThat(bytes.length).isGreaterThan(second + 2 * SEALED);
        IntStream.range(0, 3).forEach(chunks -> assertRejected(Arrays.copyOf(bytes, second + chunks * SEALED)));
        byte[] swapped = bytes.clone();
        System.arraycopy(bytes, second, swapped, second + SEALED, SEALED);
        System.arraycopy(bytes, second + SEALED, swapped, second, SEALED);
        assertThatThrownBy(() -> read(swapped, PASSPHRASE)).hasMessageEndingWith("is damaged");
    }

    @Test
    void namesAnUnknownFormat() throws IOException {
        byte[] bytes = write("a", List.of());
        bytes["weir-backup".length()] = 2;
        assertThatThrownBy(() -> read(bytes, PASSPHRASE)).hasMessageContaining("has format 2");
    }

    @Test
    void leavesNothingAfterAFailureAndReplacesNoFile() throws IOException {
        assertThatThrownBy(() -> BackupFile.write(folder.resolve("a"), PASSPHRASE, 1, file -> {
                    LARGE.forEach(file);
                    throw new CliException("connection lost");
                }))
                .hasMessage("connection lost");
        assertThat(folder).isEmptyDirectory();

        byte[] first = write("a", List.of("first"));
        assertThatThrownBy(() -> write("a", List.of("second"))).hasMessageContaining("the file exists");
        assertThat(folder.resolve("a")).hasBinaryContent(first);
    }

    @ParameterizedTest
    @CsvSource({
        "61a762, a\u00a7b", // Windows-1252
        "9d6162, \ufffdab", // random bytes
        "efbbbf61620d0a, ab",
        "61620a, ab",
        "61620a, ab~", // a variable with its line break
        "61c3bc, a\ufffd\ufffd" // a variable of a node in the locale C
    })
    void opensWithTheBytesThatHaveEncryptedIt(String saved, String passphrase) {
        Path path = folder.resolve("saved");
        BackupFile.write(path, passphrase.replace('~', '\n'), 1, lines -> lines.accept("line"));
        List<String> lines = new ArrayList<>();
        BackupFile.open(path, Passphrase.candidates(HexFormat.of().parseHex(saved)))
                .read(lines::add);
        assertThat(lines).containsExactly("line");
    }
}
