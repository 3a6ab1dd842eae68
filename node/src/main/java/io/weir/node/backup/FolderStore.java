package io.weir.node.backup;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The folder is never created: it may be a mount that is missing. */
record FolderStore(Path folder) implements BackupStore {
    @Override
    public Path workFolder() throws IOException {
        if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
            throw new IOException(folder + " is not a folder that this node can write to");
        }
        return folder;
    }

    @Override
    public void put(String name, Path file) throws IOException {
        PrivateFiles.syncFolderOf(Files.move(file, folder.resolve(name)));
    }

    @Override
    public List<String> list(String start) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith(start))
                    .toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }
}
