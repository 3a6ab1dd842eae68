package io.weir.config.parse;

import io.weir.protocol.bundle.SavedText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads operator-configured files and explains I/O failures. The JDK's own messages are often just a path. */
public final class NamedFiles {
    private static final Pattern PEM_BLOCK = Pattern.compile(
            "^[ \t\ufeff]*(-----BEGIN [^\r\n]*-----.*?-----END [^\r\n-]*-----)", Pattern.DOTALL | Pattern.MULTILINE);

    private NamedFiles() {}

    /** Reads UTF-8 or UTF-16. */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** See {@link SavedText#decode}. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        return SavedText.decode(bytes);
    }

    /** See {@link SavedText#decodeAny}. */
    public static String decodeAny(byte[] bytes) {
        return SavedText.decodeAny(bytes);
    }

    /** See {@link SavedText#charset}. */
    public static Charset charset(byte[] bytes) {
        return SavedText.charset(bytes);
    }

    /** The PEM blocks of a text, without indentation, blank lines and comments. A text with a broken block stays as it is. */
    public static String pem(String text) {
        List<String> blocks =
                PEM_BLOCK.matcher(text).results().map(block -> block.group(1)).toList();
        long begun = text.lines()
                .filter(line ->
                        line.contains("-----BEGIN ") && !line.stripLeading().startsWith("#"))
                .count();
        return blocks.isEmpty() || blocks.size() != begun
                ? text
                : blocks.stream()
                        .flatMap(String::lines)
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .collect(Collectors.joining("\n", "", "\n"));
    }

    /** The same for a file in any encoding. Other content, such as DER, stays as it is. */
    public static byte[] pem(byte[] bytes) {
        String text = decodeAny(bytes);
        return text.contains("-----BEGIN ") ? pem(text).getBytes(StandardCharsets.UTF_8) : bytes;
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
        if (failure instanceof CharacterCodingException) {
            return file + " is not UTF-8 text";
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
