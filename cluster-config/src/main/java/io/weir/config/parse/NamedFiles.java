package io.weir.config.parse;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Files and folders that an operator names. Messages say which it is and why it cannot be used: the JDK's own often are only a
 * path.
 */
public final class NamedFiles {
    private NamedFiles() {}

    /**
     * What the file holds.
     *
     * @param setting that names it
     * @throws IOException naming the setting, the file and the reason
     */
    public static String text(String setting, Path file) throws IOException {
        try {
            return DocumentText.withoutMark(Files.readString(file));
        } catch (IOException e) {
            throw new IOException(setting + ": " + unreadable(file, e), e);
        }
    }

    /** @param failure what reading {@code file} threw */
    public static String unreadable(Path file, IOException failure) {
        if (Files.isDirectory(file)) {
            return file + " is a folder, not a file";
        }
        if (failure instanceof CharacterCodingException) {
            return file + " is not UTF-8 text";
        }
        return other(file, failure, "read");
    }

    /** @param failure what making {@code folder}, or writing in it, threw */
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

    /** The name, or the number where the system has no name for it, as in containers with a random user. */
    private static String user() {
        String name = System.getProperty("user.name", "?");
        if (!name.equals("?")) {
            return name;
        }
        try {
            return String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return name;
        }
    }
}
