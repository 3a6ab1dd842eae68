package io.weir.cli;

import io.weir.protocol.text.SavedText;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * The surroundings of a command. All output passes through here, where control characters are escaped.
 *
 * @param folder the working directory
 * @param interactive whether the input is a terminal
 * @param screen whether the output is a terminal
 */
public record Terminal(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path folder,
        boolean interactive,
        boolean screen) {

    /** Escapes what a terminal would interpret, as JSON does: C0 and C1 controls, and marks that reorder or hide text. */
    static String safe(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (Character.getType(c)) {
                case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                    safe.append("\\u").append(HexFormat.of().toHexDigits(c));
                default -> safe.append(c);
            }
        }
        return safe.toString();
    }

    /** Asks without echo. Empty if there is no terminal to ask on. */
    @SuppressWarnings("SystemConsoleNull") // null without a terminal
    Optional<String> readSecret(String question) {
        Console console = interactive && screen ? System.console() : null;
        return Optional.ofNullable(console == null ? null : console.readPassword("%s", question))
                .map(String::new);
    }

    /** One line of data. */
    void print(String line) {
        out.println(safe(line));
    }

    void print(String line, boolean bad) {
        boolean red = bad && hasCursor() && variable("NO_COLOR").isEmpty();
        out.println(red ? "\033[31m" + safe(line) + "\033[0m" : safe(line));
    }

    void printLines(String text) {
        text.lines().forEach(this::print);
    }

    /** A configuration. Files and pipes get it byte for byte. */
    void printFile(String text) {
        if (screen) {
            printLines(text.replace("\t", "    "));
        } else {
            out.print(text);
        }
    }

    /** One line that is not data. */
    void note(String line) {
        out.flush();
        err.println(safe(line));
    }

    void clear() {
        if (hasCursor()) {
            out.print("\033[H\033[2J");
        }
    }

    private boolean hasCursor() {
        return screen && !"dumb".equals(environment.get("TERM"));
    }

    /** Flushes the output, and returns whether it still has a reader. */
    boolean flush() {
        return !out.checkError();
    }

    /** No, unless a user at a terminal types yes. */
    boolean ask(String question) {
        if (!interactive) {
            return false;
        }
        out.flush();
        err.print(safe(question) + " [y/N] ");
        err.flush();
        StringBuilder reply = new StringBuilder();
        try {
            for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
                reply.append((char) c);
            }
        } catch (IOException e) {
            throw new CliException("cannot read the reply", e);
        }
        return reply.toString().strip().matches("(?i)y|yes");
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    /** {@code -} is the standard input. */
    String read(String file) {
        try {
            return SavedText.decode(readBytes(file));
        } catch (SavedText.NotTextException e) {
            throw new CliException((file.equals("-") ? "the standard input" : file) + ": " + e.getMessage());
        }
    }

    /** A file of any kind at its own size, with a dot for each byte that is not text. */
    String readAsAscii(String file) {
        return new String(readBytes(file), StandardCharsets.ISO_8859_1).replaceAll("[^ -~\\r\\n]", ".");
    }

    byte[] readBytes(String file) {
        try {
            return file.equals("-") ? in.readAllBytes() : Files.readAllBytes(folder.resolve(file));
        } catch (IOException e) {
            throw new CliException("cannot read " + file, e);
        }
    }

    /** A secret, without the line breaks that editors add. */
    String readValue(String file) {
        return read(file).replaceAll("[\\r\\n]+\\z", "");
    }
}
