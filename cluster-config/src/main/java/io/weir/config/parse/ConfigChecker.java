package io.weir.config.parse;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.ParseResult.Mistake;
import io.weir.config.size.HeapGuard.HeapFullException;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Implements {@code ./weir check FILE...}, which validates the files of a configuration. */
public final class ConfigChecker {
    private ConfigChecker() {}

    /**
     * Further findings about a configuration that parsed without errors, one line each.
     *
     * @param mistakes errors that would make nodes reject it
     */
    public record Findings(List<String> mistakes, List<String> warnings) {}

    /**
     * Prints one line per error, or a summary and one line per warning.
     *
     * @param fill changes the text first; throws {@link IllegalArgumentException} with the lines to print
     * @param files checks the files that the configuration refers to; gets the file of the part {@code main}
     * @return the exit status: 0 valid, 1 invalid, 2 unreadable
     */
    public static int run(
            List<Path> paths,
            BiFunction<String, Path, String> fill,
            PrintStream out,
            BiFunction<GatewayConfig, Path, Findings> files) {
        return run(paths, fill, out, ConfigReader::read, files);
    }

    /** @param reader gets the text and its name */
    public static int run(
            List<Path> paths,
            BiFunction<String, Path, String> fill,
            PrintStream out,
            BiFunction<String, String, ParseResult> reader,
            BiFunction<GatewayConfig, Path, Findings> files) {
        PartFiles parts;
        try {
            parts = PartFiles.read(
                    paths.size() == 1 && Files.isDirectory(paths.getFirst())
                            ? PartFiles.inFolder(paths.getFirst())
                            : paths,
                    fill);
        } catch (IllegalArgumentException e) {
            out.println(e.getMessage());
            return 1;
        } catch (IOException e) {
            out.println(e.getMessage());
            return 2;
        }
        Path file = parts.main();
        ParseResult result;
        try {
            result = parts.parse(reader);
        } catch (HeapFullException e) {
            out.println(file + ": " + e.reason());
            return 2;
        }
        Findings found = result.document()
                .map(document -> files.apply(document, file))
                .orElse(new Findings(List.of(), List.of()));
        List<String> wrong = new ArrayList<>(result.document()
                .map(document -> ExampleFile.lines(document, file))
                .orElse(List.of()));
        found.mistakes().forEach(mistake -> wrong.add(Bundle.shown(mistake)));
        (wrong.isEmpty() ? lines(result, parts.names(), parts::fileOf) : wrong).forEach(out::println);
        if (result.document().isPresent()) {
            parts.doubts().forEach(one -> out.println("warning: " + one));
        }
        found.warnings().forEach(warning -> out.println("warning: " + Bundle.shown(warning)));
        return result.mistakes().isEmpty() && wrong.isEmpty() ? 0 : 1;
    }

    /** The output lines for a result. */
    public static List<String> lines(ParseResult result, String fileName) {
        return lines(result, fileName, _ -> fileName);
    }

    private static List<String> lines(ParseResult result, String fileName, UnaryOperator<String> fileOfPart) {
        return result.document()
                .map(document -> valid(document, result, fileName, fileOfPart))
                .orElseGet(
                        () -> result.mistakes().stream().map(Mistake::toString).toList());
    }

    private static List<String> valid(
            GatewayConfig document, ParseResult result, String fileName, UnaryOperator<String> fileOfPart) {
        List<String> lines = new ArrayList<>();
        lines.add(fileName + ": valid: " + summary(document));
        for (Warnings.Warning warning : Warnings.all(document)) {
            Position at = result.policies().get(warning.policy());
            String where = at == null ? fileName : fileOfPart.apply(at.part()) + ":" + at.line() + ":" + at.column();
            lines.add(where + ": warning: " + warning.text());
        }
        return lines;
    }

    private static String summary(GatewayConfig document) {
        return String.join(
                ", ",
                count(document.listeners(), "listener"),
                count(document.upstreams(), "upstream"),
                count(document.policies(), "policy"),
                count(document.apis(), "api"),
                count(document.routes(), "route"),
                count(document.consumers(), "consumer"));
    }

    private static String count(List<?> items, String noun) {
        String plural = noun.endsWith("y") ? noun.substring(0, noun.length() - 1) + "ies" : noun + "s";
        return items.size() + " " + (items.size() == 1 ? noun : plural);
    }
}
