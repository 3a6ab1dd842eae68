package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateFilesTest {
    @TempDir
    Path folder;

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static Path permit(Path file, String permissions) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    @Test
    void aNewFolderIsForItsOwnerAlone() throws IOException {
        Path data = folder.resolve("weir-data/gateway-1");
        PrivateFiles.open(data);
        assertThat(permissions(data)).isEqualTo("rwx------");
    }

    @Test
    void whatOthersCouldReadTheyCanNoLonger() throws IOException {
        Path data = permit(Files.createDirectory(folder.resolve("data")), "rwxr-xr-x");
        Path config = permit(Files.createDirectory(data.resolve("config")), "rwxr-xr-x");
        Path revision = permit(Files.writeString(config.resolve("revision-1"), "x"), "rw-r--r--");
        Path readOnly = permit(Files.writeString(config.resolve("read-only"), "x"), "r--r--r--");
        Path elsewhere = permit(Files.writeString(folder.resolve("elsewhere"), "x"), "rw-r--r--");
        Files.createSymbolicLink(config.resolve("link"), elsewhere);
        PrivateFiles.open(data);
        assertThat(permissions(data)).isEqualTo("rwx------");
        assertThat(permissions(config)).isEqualTo("rwx------");
        assertThat(permissions(revision)).isEqualTo("rw-------");
        assertThat(permissions(readOnly)).isEqualTo("r--------");
        assertThat(permissions(elsewhere)).as("links lead to what is not ours").isEqualTo("rw-r--r--");
    }

    @Test
    void aFileSystemWithoutPermissionsWillDo() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(folder.resolve("data.zip"), Map.of("create", "true"))) {
            Path data = zip.getPath("/data");
            PrivateFiles.open(data);
            PrivateFiles.open(data);
            Path file = Files.createFile(data.resolve("state"), PrivateFiles.attributes(data));
            assertThat(file).exists();
        }
    }
}
