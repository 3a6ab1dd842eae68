package io.weir.config.parse;

import io.weir.config.adapt.AdaptationVerifier;
import io.weir.config.model.Api;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ParseResult.Mistake;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A file of adaptation examples: a YAML or JSON list in the same format as in the configuration. */
public final class ExampleFile {
    private static final int MAX = 1_000;
    private static final String SCHEME = "file:";

    private ExampleFile() {}

    /** Errors in the file and failing examples; empty if all pass. */
    public static List<Mistake> verify(Adaptation adaptation, String text, String fileName) {
        Mistakes mistakes = new Mistakes(fileName);
        try {
            verify(adaptation, ConfigReader.tree(text, fileName, mistakes, ListItemSink.NONE), mistakes);
        } catch (SyntaxException e) {
            mistakes.add(e.at(), "", e.reason(), "a list of examples");
        }
        return mistakes.sorted();
    }

    private static void verify(Adaptation adaptation, SyntaxNode tree, Mistakes mistakes) {
        if (!(tree instanceof SyntaxNode.Sequence list)
                || list.items().isEmpty()
                || list.items().size() > MAX) {
            mistakes.add(
                    new ConfigLocation(tree.at(), ConfigPath.ROOT),
                    "is " + tree.kind(),
                    "a list of 1 to " + MAX + " examples");
            return;
        }
        ReadContext reading = ReadContext.of(mistakes, null);
        List<MappingReader> places = new ArrayList<>();
        List<Adaptation.Example> examples = new ArrayList<>();
        for (SyntaxNode item : list.items()) {
            examples.add(AdaptationReader.example(reading, item, ConfigPath.ROOT.item(examples.size()), places));
        }
        if (mistakes.isEmpty()) {
            AdaptationReader.verify(new AdaptationVerifier(adaptation), examples, places);
        }
    }

    /** Checks the example files of a configuration read from {@code document}. Returns one line per error. */
    static List<String> lines(GatewayConfig parsed, java.nio.file.Path document) {
        List<String> lines = new ArrayList<>();
        for (Api api : parsed.apis()) {
            for (Api.Version version : api.versions()) {
                version.adapt()
                        .ifPresent(adaptation -> adaptation
                                .exampleFile()
                                .ifPresent(reference -> lines.addAll(lines(adaptation, reference, document))));
            }
        }
        return lines;
    }

    private static List<String> lines(Adaptation adaptation, String reference, java.nio.file.Path document) {
        java.nio.file.Path file = document.resolveSibling(
                Bundle.isResolved(reference) ? Bundle.path(reference) : reference.substring(SCHEME.length()));
        try {
            return verify(adaptation, NamedFiles.read(file), file.toString()).stream()
                    .map(Mistake::toString)
                    .toList();
        } catch (IOException e) {
            return List.of(NamedFiles.unreadable(file, e));
        }
    }
}
