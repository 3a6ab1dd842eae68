package io.weir.config.parse;

import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Parses a template: text with {@code {VARIABLE}} or {@code {VARIABLE|DEFAULT}} placeholders. An invalid template is
 * reported and yields no result.
 */
public final class TemplateReader {

    private final Mistakes mistakes;
    private final ConfigLocation place;
    private final String text;
    private final boolean ofResponse;
    private final Map<String, Template.Table> maps;
    private final List<Template.Part> parts = new ArrayList<>();
    private final StringBuilder plain = new StringBuilder();
    private boolean hasCacheStatus;
    private boolean bad;

    private TemplateReader(
            Mistakes mistakes,
            ConfigLocation place,
            String text,
            boolean ofResponse,
            Map<String, Template.Table> maps) {
        this.maps = maps;
        this.mistakes = mistakes;
        this.place = place;
        this.text = text;
        this.ofResponse = ofResponse;
    }

    /** @param ofResponse whether response variables are available */
    public static Optional<Template> read(Mistakes mistakes, ConfigLocation place, String text, boolean ofResponse) {
        return read(mistakes, place, text, ofResponse, Map.of());
    }

    static Optional<Template> read(
            Mistakes mistakes,
            ConfigLocation place,
            String text,
            boolean ofResponse,
            Map<String, Template.Table> maps) {
        return new TemplateReader(mistakes, place, text, ofResponse, maps).read();
    }

    /** With the variables of the request and {@code cache.status}. */
    static Optional<Template> withCacheStatus(
            Mistakes mistakes, ConfigLocation place, String text, Map<String, Template.Table> maps) {
        TemplateReader reader = new TemplateReader(mistakes, place, text, false, maps);
        reader.hasCacheStatus = true;
        return reader.read();
    }

    private Optional<Template> read() {
        int at = 0;
        while (at < text.length() && !bad) {
            char c = text.charAt(at);
            boolean brace = c == '{' || c == '}';
            if (brace && text.startsWith(String.valueOf(c), at + 1)) {
                plain.append(c);
                at += 2;
            } else if (c == '{') {
                at = variable(at);
            } else if (c == '}') {
                mistake("has an unmatched }", "}} for a literal brace");
            } else {
                plain.append(c);
                at++;
            }
        }
        endText();
        return bad ? Optional.empty() : Optional.of(new Template(parts));
    }

    private void endText() {
        if (!plain.isEmpty()) {
            parts.add(new Template.Text(plain.toString()));
            plain.setLength(0);
        }
    }

    /** Returns the end offset. */
    private int variable(int open) {
        int close = text.indexOf('}', open);
        int inner = text.indexOf('{', open + 1);
        if (close < 0 || inner >= 0 && inner < close) {
            mistake("has a { that is not closed", "{{ for a literal brace");
            return text.length();
        }
        String within = text.substring(open + 1, close);
        int bar = within.indexOf('|');
        String word = bar < 0 ? within : within.substring(0, bar);
        Optional<Variable> variable = Variable.of(word).filter(this::hasValidName);
        GeoReader.noteVariable(word, mistakes, place);
        if (variable.isEmpty()) {
            mistake("has an unknown variable {" + word + "}" + suggestion(word), expected());
        } else if (variable.get().kind() == Variable.Kind.MAP
                && !maps.containsKey(variable.get().name())) {
            mistake(
                    "uses {" + word + "}, but there is no such map here"
                            + Suggestion.didYouMean(variable.get().name(), maps.keySet()),
                    "a name in maps of the same rewrite policy");
        } else if (variable.get().kind() == Variable.Kind.CACHE_STATUS && !hasCacheStatus) {
            mistake("uses {" + word + "}, which is not known here", "a header of an add-headers policy");
        } else if (isOfCookies(variable.get())) {
            mistake("uses {" + word + "}, which contains the gateway's own cookies", "another header");
        } else if (variable.get().kind().requiresResponse() && !ofResponse) {
            mistake("uses {" + word + "} before there is a response", "variables of the request");
        } else {
            endText();
            Optional<String> otherwise = bar < 0 ? Optional.empty() : Optional.of(within.substring(bar + 1));
            parts.add(new Template.Filled(
                    variable.get(),
                    otherwise,
                    variable.filter(one -> one.kind() == Variable.Kind.MAP).map(one -> maps.get(one.name()))));
        }
        return close + 1;
    }

    private boolean hasValidName(Variable variable) {
        return switch (variable.kind()) {
            case PATH -> PathPattern.parameterName(variable.name()).isPresent();
            case QUERY -> ValueParsers.queryName(variable.name()).isPresent();
            case REQUEST_HEADER, RESPONSE_HEADER ->
                ValueParsers.headerName(variable.name()).isPresent();
            case JWT -> ValueParsers.claim(variable.name()).isPresent();
            default -> true;
        };
    }

    private static boolean isOfCookies(Variable variable) {
        return variable.kind() == Variable.Kind.REQUEST_HEADER
                && variable.name().equalsIgnoreCase("cookie");
    }

    private List<Variable.Kind> kinds() {
        return Arrays.stream(Variable.Kind.values())
                .filter(kind ->
                        kind == Variable.Kind.CACHE_STATUS ? hasCacheStatus : ofResponse || !kind.requiresResponse())
                .toList();
    }

    private String expected() {
        return "one of "
                + String.join(
                        ", ",
                        kinds().stream()
                                .map(kind -> kind.word() + (kind.isNamed() ? "NAME" : ""))
                                .toList());
    }

    /** Only the prefix before the name is checked for typos. */
    private String suggestion(String word) {
        List<String> known = new ArrayList<>();
        for (Variable.Kind kind : kinds()) {
            int dot = lastDot(word, kind);
            String meant = kind.isNamed() && dot > 0 ? kind.word() + word.substring(dot + 1) : kind.word();
            if (!meant.equals(word)) {
                known.add(meant);
            }
        }
        String lower = word.toLowerCase(Locale.ROOT);
        if (lower.startsWith("claim.") && word.length() > 6) {
            return "; did you mean jwt." + word.substring(6) + "?";
        }
        if (lower.startsWith("header.") && word.length() > 7) {
            return "; did you mean request." + word + "?";
        }
        return Suggestion.didYouMean(word, known);
    }

    /** Where the name begins, if the word were of that kind. */
    private static int lastDot(String word, Variable.Kind kind) {
        int dots = (int) kind.word().chars().filter(c -> c == '.').count();
        int dot = -1;
        for (int i = 0; i < dots; i++) {
            dot = word.indexOf('.', dot + 1);
            if (dot < 0) {
                return -1;
            }
        }
        return dot;
    }

    private void mistake(String message, String expected) {
        mistakes.add(place, message, expected);
        bad = true;
    }

    /** Parses a template known to be valid. */
    public static Template of(String text) {
        return read(text).orElseThrow(() -> new IllegalArgumentException("not a template: " + text));
    }

    /** Parses a template inside a JSON value, which the configuration stores as text. Empty if invalid. */
    public static Optional<Template> read(String text) {
        return read(new Mistakes(""), new ConfigLocation(new Position(1, 1), ConfigPath.ROOT), text, true);
    }
}
