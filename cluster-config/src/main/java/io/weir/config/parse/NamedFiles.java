package io.weir.config.parse;

import io.weir.protocol.text.SavedText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads operator-configured files and explains I/O failures. The JDK's own messages are often just a path. */
public final class NamedFiles {
    private NamedFiles() {}

    public static String read(Path file) throws IOException {
        return SavedText.decode(Files.readAllBytes(file));
    }

    /**
     * Reads the file.
     *
     * @param setting the setting that names it
     * @throws IOException naming the setting, the file and the reason
     */
    public static String text(String setting, Path file) throws IOException {
        try {
            return read(file);
        } catch (IOException e) {
            throw new IOException(setting + ": " + unreadable(file, e), e);
        }
    }

    /** @param failure thrown while reading {@code file} */
    public static String unreadable(Path file, IOException failure) {
        if (Files.isDirectory(file)) {
            return file + " is a folder, not a file";
        }
        if (failure instanceof SavedText.NotTextException) {
            return file + ": " + failure.getMessage();
        }
        return other(file, failure, "read");
    }

    /** @param failure thrown while creating or writing to {@code folder} */
    public static String unwritable(Path folder, IOException failure) {
        Path there = folder.toAbsolutePath();
        while (there != null && !Files.exists(there)) {
            there = there.getParent();
        }
        if (there != null && Files.isRegularFile(there)) {
            return there + " is a file, not a folder";
        }
        return other(folder, failure, "written") + " (expected a path that this process can write to)";
    }

    private static String other(Path path, IOException failure, String done) {
        if (failure instanceof NoSuchFileException) {
            return path + " does not exist";
        }
        if (failure instanceof AccessDeniedException) {
            return path + " cannot be " + done + " by user " + user() + ": permission denied";
        }
        String reason = failure instanceof FileSystemException system ? system.getReason() : failure.getMessage();
        return path + " cannot be " + done + ": "
                + (reason == null ? failure.getClass().getSimpleName() : reason);
    }

    /** The user name, or the numeric id if it has none, as in containers with a random user. */
    private static String user() {
        String name = System.getProperty("user.name", "?");
        if (!name.equals("?")) {
            return name;
        }
        try {
            return String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException _) {
            return name;
        }
    }
}
