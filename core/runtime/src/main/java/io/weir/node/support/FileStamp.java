package io.weir.node.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/**
 * File metadata that reveals changes without reading the file. Symlinks are followed, to detect swapped links (as in
 * Kubernetes volumes) as well as files replaced by an editor.
 *
 * @param identity the inode; empty if the file does not exist
 */
public record FileStamp(String identity, long bytes, FileTime modified) {
    private static final FileStamp MISSING = new FileStamp("", 0, FileTime.fromMillis(0));

    public static FileStamp of(Path path) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            return new FileStamp(
                    String.valueOf(attributes.fileKey()), attributes.size(), attributes.lastModifiedTime());
        } catch (IOException e) {
            return MISSING;
        }
    }
}
