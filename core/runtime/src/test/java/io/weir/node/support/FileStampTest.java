package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
}
