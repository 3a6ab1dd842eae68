package io.weir.cli;

import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Ends a command with exit status 2 and a message for the user. */
public final class CliException extends RuntimeException {
    private final int httpStatus;
    private final List<String> details;

    CliException(String message) {
        this(0, message, List.of());
    }

    CliException(int httpStatus, String message, List<String> details) {
        super(message);
        this.httpStatus = httpStatus;
        this.details = details;
    }

    CliException(String what, Exception cause) {
        this(what + ": " + reason(cause));
        initCause(cause);
    }

    private static String reason(Exception cause) {
        return switch (cause) {
            case NoSuchFileException _ -> "no such file or folder";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "the file exists";
            case UnknownHostException _ -> "unknown host";
            default ->
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        };
    }

    /** 0 if there was no response. */
    int httpStatus() {
        return httpStatus;
    }

    /** For the user, with control characters escaped. */
    public List<String> lines() {
        return Stream.concat(
                        Stream.of("weir: " + getMessage()), details.stream().map(line -> "  " + line))
                .map(Terminal::safe)
                .toList();
    }
}
