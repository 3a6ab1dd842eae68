package io.weir.importers;

import io.weir.config.parse.NamedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of an import.
 *
 * @param yaml a valid configuration
 * @param report what became of each statement of the source
 * @param routes the number of routes in the result
 * @param blocked how many of them respond with 501
 * @param listeners the number of listeners in the result
 * @param advice the option that the source needs, for the first line of the report; empty if there is none
 */
public record Conversion(String yaml, List<Line> report, int routes, int blocked, int listeners, String advice) {
    public enum Format {
        OPENAPI,
        NGINX,
        KONG,
        HAPROXY,
        LITELLM,
        PRICES
    }

    public enum Verdict {
        TAKEN("taken"),
        DIFFERENT("taken with a difference"),
        NOT_POSSIBLE("not possible"),
        /** Weir does it by itself, or it has no effect on requests. */
        NOT_NEEDED("not needed");

        public final String text;

        Verdict(String text) {
            this.text = text;
        }
    }

    /** @param place {@code FILE:LINE} */
    public record Line(String place, String statement, Verdict verdict, String reason) {
        public boolean isBad() {
            return verdict == Verdict.DIFFERENT || verdict == Verdict.NOT_POSSIBLE;
        }

        @Override
        public String toString() {
            return (place + ": " + statement + ": " + verdict.text + (reason.isEmpty() ? "" : ": " + reason))
                    .replaceAll("\\p{Cc}", " ");
        }
    }

    /** @throws IOException with place and cause, if the file cannot be read or parsed */
    public static Conversion of(Format format, Path file, ImportOptions options) throws IOException {
        HaproxyEnvironment environment = new HaproxyEnvironment(name -> options.variable(name, file));
        Statement source = switch (format) {
            case NGINX -> NginxParser.parse(file, options);
            case HAPROXY -> HaproxyParser.parse(file, environment);
            case KONG -> Statement.ofYaml(KongTemplate.read(file, options), file.toString());
            case OPENAPI -> options.readYaml(file);
            case LITELLM -> LitellmImport.read(file, options);
            case PRICES -> ImportOptions.NONE.readYaml(file);
        };
        if (source.children.isEmpty() && (format == Format.NGINX || format == Format.HAPROXY)) {
            throw new IOException(file + ":1: is empty (expected a configuration)");
        }
        Draft draft = new Draft();
        switch (format) {
            case NGINX -> new NginxImport(draft, file).convert(source);
            case HAPROXY -> new HaproxyImport(draft, environment).convert(source);
            case KONG -> new KongImport(draft, source).convert();
            case OPENAPI -> new OpenApiImport(draft, source, file, options).convert();
            case LITELLM ->
                new LitellmImport(draft, source, name -> options.variable(name, file), catalogue(options)).convert();
            case PRICES -> new PriceCatalogue(source).convert(draft, source, options.prices());
        }
        String yaml = draft.finish();
        List<Line> report = new ArrayList<>();
        source.report(report);
        if (format == Format.PRICES && draft.count("policies") == 0) {
            throw new IOException(file + ": " + source.reasons());
        }
        return new Conversion(
                yaml, report, draft.count("routes"), draft.blockedRoutes(), draft.count("listeners"), draft.advice());
    }

    private static Optional<PriceCatalogue> catalogue(ImportOptions options) throws IOException {
        Optional<Path> file = options.prices().catalogue();
        return file.isEmpty()
                ? Optional.empty()
                : Optional.of(new PriceCatalogue(ImportOptions.NONE.readYaml(file.get())));
    }

    static String read(Path file) throws IOException {
        try {
            return NamedFiles.read(file).replaceAll("\r\n?", "\n");
        } catch (IOException e) {
            throw new IOException(NamedFiles.unreadable(file, e), e);
        }
    }

    /**
     * One sentence that says whether the site will work.
     *
     * @param mistakes what a check of the result with the files that it names has found
     */
    public String outcome(List<String> mistakes) {
        if (!mistakes.isEmpty()) {
            return "The site will not work yet: weir check rejects the result.";
        }
        if (blocked > 0) {
            return "The site will not work yet: " + blocked + " of " + routes + " routes respond with 501.";
        }
        if (report.stream()
                .anyMatch(line -> line.verdict == Verdict.NOT_POSSIBLE && line.reason.contains(Draft.NO_LISTENER))) {
            return "The site will not work yet: a listener is left out.";
        }
        if (routes + listeners == 0) {
            return "The site will not work yet: the result has no route and no listener.";
        }
        long lost = count(Verdict.NOT_POSSIBLE);
        return lost == 0
                ? "The site will work."
                : "The site will work only if it can do without the "
                        + (lost == 1 ? "line that was" : lost + " lines that were") + " not possible.";
    }

    /** One line for all statements with the same loss or difference, the losses first. */
    public List<String> summary() {
        Map<List<Object>, List<Line>> alike = report.stream()
                .filter(Line::isBad)
                .sorted(Comparator.comparing(line -> line.verdict != Verdict.NOT_POSSIBLE))
                .collect(Collectors.groupingBy(
                        line -> List.of(line.statement, line.verdict, line.reason),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return alike.values().stream()
                .map(lines -> lines.getFirst() + (lines.size() == 1 ? "" : " (" + lines.size() + " times)"))
                .toList();
    }

    public long count(Verdict verdict) {
        return report.stream().filter(line -> line.verdict == verdict).count();
    }
}
