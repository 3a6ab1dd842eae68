package io.weir.policy.api;

import io.weir.config.model.SecretRef;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.NamedFiles;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.text.SavedText;
import io.weir.protocol.text.StoredText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the files that a configuration references ({@code file:PATH} and {@code bundle:PATH}) during staging.
 *
 * @param folder the base for relative paths: the directory of the node's configuration file
 * @param onRead called before a file is read, so that it can be watched
 * @param contents gets a file and what reads it. It may return earlier contents instead
 * @param bundled finds the file of a {@linkplain Bundle#resolved resolved} reference
 */
public record ConfigFiles(
        Path folder,
        Consumer<Path> onRead,
        BiFunction<Path, Supplier<byte[]>, byte[]> contents,
        Function<String, Path> bundled) {
    private static final String SCHEME = "file:";

    /** Bundled files are taken from the folder too. */
    public ConfigFiles(Path folder, Consumer<Path> onRead, BiFunction<Path, Supplier<byte[]>, byte[]> contents) {
        this(folder, onRead, contents, reference -> folder.resolve(Bundle.path(reference)));
    }

    public ConfigFiles(Path folder, Consumer<Path> onRead) {
        this(folder, onRead, (_, read) -> read.get());
    }

    public ConfigFiles(Path folder) {
        this(folder, _ -> {});
    }

    /** As {@link #read}, for text in UTF-8, or in UTF-16 with a byte-order mark. */
    public String text(String reference, int maxBytes) {
        return text(reference, read(reference, maxBytes));
    }

    /** For bytes that {@link #read} has returned. */
    public static String text(String reference, byte[] bytes) {
        try {
            return Bundle.isResolved(reference) ? StoredText.decode(bytes) : SavedText.decode(bytes);
        } catch (SavedText.NotTextException e) {
            throw new StagingException(
                    (Bundle.isResolved(reference) ? Bundle.shown(reference) : reference) + ": " + e.getMessage());
        }
    }

    /**
     * Blocks: never on a loop.
     *
     * @param reference the value of a field of the type {@code ValueTypes.FILE}
     * @throws StagingException when the file cannot be read or has more than {@code maxBytes}
     */
    public byte[] read(String reference, int maxBytes) {
        Path path = path(reference);
        onRead.accept(path);
        return contents.apply(path, () -> read(reference, path, maxBytes));
    }

    private static byte[] read(String reference, Path path, int maxBytes) {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new StagingException(reference + ": has more than " + maxBytes + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw new StagingException(reference + ": cannot be read on this node: " + NamedFiles.unreadable(path, e));
        }
    }

    /** For {@code weir check}. Empty unless it is a file that this machine can read, because only the nodes may have it. */
    public Optional<byte[]> ifPresent(SecretRef source, int maxBytes) {
        if (source.kind() != SecretRef.Kind.FILE && source.kind() != SecretRef.Kind.BUNDLE) {
            return Optional.empty();
        }
        String reference = source.kind() == SecretRef.Kind.FILE ? SCHEME + source.name() : source.name();
        try {
            return Files.isRegularFile(path(reference)) ? Optional.of(read(reference, maxBytes)) : Optional.empty();
        } catch (StagingException unreadable) {
            return Optional.empty();
        }
    }

    /** For {@code weir check}: names those of the files that are {@linkplain #ifPresent present}, and are not text. */
    public ConfigChecker.Findings checkText(Stream<SecretRef> sources, int maxBytes) {
        List<String> mistakes = new ArrayList<>();
        sources.distinct()
                .forEach(source -> ifPresent(source, maxBytes).ifPresent(bytes -> {
                    try {
                        text(source.kind() == SecretRef.Kind.BUNDLE ? source.name() : source.toString(), bytes);
                    } catch (StagingException e) {
                        mistakes.add(String.valueOf(e.getMessage()));
                    }
                }));
        return new ConfigChecker.Findings(mistakes, List.of());
    }

    /** Resolves a reference to a path. */
    public Path path(String reference) {
        if (Bundle.isResolved(reference)) {
            return bundled.apply(reference);
        }
        String name = reference.startsWith(SCHEME) ? reference.substring(SCHEME.length()) : reference;
        return folder.resolve(name);
    }
}
