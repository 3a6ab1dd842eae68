package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStampTest {
    /** So a key that has arrived with the wrong owner or mode is read again as soon as that is corrected. */
    @Test
    void aChangeOfPermissionsIsAChange(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("site.key"), "key");
        FileStamp before = FileStamp.of(file);
        assertThat(FileStamp.of(file)).isEqualTo(before);

        Await.until(
                () -> "the next tick of the kernel's clock",
                () -> file.toFile().setReadable(true, false)
                        && !FileStamp.of(file).equals(before));

        FileStamp after = FileStamp.of(file);
        assertThat(after.modified()).isEqualTo(before.modified());
        assertThat(after.isSameFile(before)).isTrue();
    }

    @Test
    void aFileArrivesWhenItsFolderIsRenamedButNotWhenThatGetsAnotherFile(@TempDir Path root) throws IOException {
        Path folder = Files.createDirectory(root.resolve("first"));
        Instant written = FileStamp.lastChange(Files.writeString(folder.resolve("weir.yaml"), "weir: 1"));
        Path other = folder.resolve("other");
        while (!FileStamp.of(other)
                .statusChanged()
                .toInstant()
                .isAfter(written)) { // until the kernel's clock has ticked
            Files.deleteIfExists(other);
            Files.createFile(other);
        }
        assertThat(FileStamp.lastChange(folder.resolve("weir.yaml"))).isEqualTo(written);

        FileTime modified = Files.getLastModifiedTime(folder);
        for (int i = 0; FileStamp.of(folder).statusChanged().equals(modified); i++) {
            folder = Files.move(folder, root.resolve("next-" + i));
        }
        assertThat(FileStamp.lastChange(folder.resolve("weir.yaml"))).isAfter(written);
    }
}
