package io.weir.cli;

import io.weir.protocol.bundle.MaskedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.ScalarToken;
import org.yaml.snakeyaml.tokens.Token;

/**
 * Inserts {@code ${NAME}} and {@code ${NAME:-default}} into the scalars of a configuration. A scalar keeps its style if that can hold the
 * values, and otherwise gets double quotes. All other text stays, and lines keep their numbers.
 */
public record EnvironmentText(Map<String, String> environment) {
    private static final Pattern JSON_SCALAR =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[^\\s,:\\[\\]{}\"\ufeff]++");
    private static final Pattern JSON_LITERAL =
            Pattern.compile("true|false|-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?");
    private static final Pattern LINE_BREAK = Pattern.compile("\r\n?|\n");

    /** Characters that YAML forbids, or reads as a line break. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\ufeff\ufffe\uffff]");

    /** Without quotes, these are no value, a merge key, or the mark of a document. */
    private static final Pattern RESERVED = Pattern.compile("|~|null|Null|NULL|<<|(?:---|\\.\\.\\.)(?: .*)?");

    /** @throws IllegalArgumentException with a line for each variable that is missing or cannot be inserted, or for a mistake of syntax */
    public String fill(String text, String file) {
        MaskedText masked = MaskedText.of(text, file, name -> Optional.ofNullable(environment.get(name)));
        if (!masked.hasVariables()) {
            return text;
        }
        boolean json = file.toLowerCase(Locale.ROOT).endsWith(".json")
                || masked.text().replace("\ufeff", "").stripLeading().startsWith("{");
        String filled = json ? fillJson(masked) : fillYaml(masked, file);
        masked.end();
        return filled;
    }

    private static String fillJson(MaskedText masked) {
        return JSON_SCALAR.matcher(masked.text()).replaceAll(scalar -> {
            String source = scalar.group();
            if (source.startsWith("\"")) {
                return Matcher.quoteReplacement(masked.replace(
                        source, variable -> escaped(masked.value(variable, EnvironmentText::unescaped))));
            }
            String value = masked.unmask(source);
            return Matcher.quoteReplacement(
                    value.equals(source) || JSON_LITERAL.matcher(value).matches() ? value : quoted(value));
        });
    }

    private static String fillYaml(MaskedText masked, String file) {
        String text = masked.text();
        StringBuilder filled = new StringBuilder();
        Scanner scanner = scanner(text);
        int flowDepth = 0;
        int copied = 0;
        int copiedCodePoints = 0; // marks count those
        try {
            while (!scanner.checkToken(Token.ID.StreamEnd)) {
                Token token = scanner.getToken();
                flowDepth += switch (token.getTokenId()) {
                    case FlowMappingStart, FlowSequenceStart -> 1;
                    case FlowMappingEnd, FlowSequenceEnd -> -1;
                    default -> 0;
                };
                if (token instanceof ScalarToken scalar) {
                    int first = scalar.getStartMark().getIndex();
                    int start = text.offsetByCodePoints(copied, first - copiedCodePoints);
                    copiedCodePoints = scalar.getEndMark().getIndex();
                    int end = text.offsetByCodePoints(start, copiedCodePoints - first);
                    filled.append(asWritten(masked, text.substring(copied, start)));
                    filled.append(fillScalar(masked, scalar, text.substring(start, end), flowDepth > 0));
                    copied = end;
                }
            }
        } catch (YAMLException | NumberFormatException e) {
            throw new IllegalArgumentException(
                    e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                            ? file + ":" + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem()
                                    + " (expected YAML)"
                            : file + ": has a character or an escape that is not allowed (expected YAML)",
                    e);
        }
        return filled + asWritten(masked, text.substring(copied));
    }

    /** For what is no scalar, such as comments. */
    private static String asWritten(MaskedText masked, String part) {
        return masked.replace(part, MaskedText.Variable::written);
    }

    private static String fillScalar(MaskedText masked, ScalarToken scalar, String source, boolean inFlow) {
        ScalarStyle style = scalar.getStyle();
        UnaryOperator<String> unescape = switch (style) {
            case DOUBLE_QUOTED -> EnvironmentText::unescaped;
            case SINGLE_QUOTED -> text -> text.replace("''", "'");
            default -> UnaryOperator.identity();
        };
        // The first line of a block has its indicator, and may have a comment.
        boolean block = style == ScalarStyle.LITERAL || style == ScalarStyle.FOLDED;
        String header = block ? source.lines().findFirst().orElseThrow() : "";
        String body = source.substring(header.length());

        List<String> values = new ArrayList<>();
        String whole = masked.replace(scalar.getValue(), variable -> {
            values.add(masked.value(variable, unescape));
            return values.getLast();
        });
        if (values.isEmpty()) {
            return asWritten(masked, source);
        }
        // White space at the edge of a line would be folded, or be taken for indentation.
        boolean fitsLines = !LINE_BREAK.matcher(body).find()
                || values.stream().allMatch(value -> !value.isEmpty() && value.equals(value.strip()));
        boolean printable =
                values.stream().noneMatch(value -> UNPRINTABLE.matcher(value).find());
        if (!fitsLines
                || style != ScalarStyle.DOUBLE_QUOTED && !printable
                || style == ScalarStyle.PLAIN && !canBePlain(whole, inFlow)) {
            return quoted(whole)
                    + asWritten(masked, header.replaceFirst("^\\S+", ""))
                    + LINE_BREAK.matcher(body).results().map(MatchResult::group).collect(Collectors.joining());
        }
        UnaryOperator<String> escape = switch (style) {
            case DOUBLE_QUOTED -> EnvironmentText::escaped;
            case SINGLE_QUOTED -> text -> text.replace("'", "''");
            default -> UnaryOperator.identity();
        };
        return asWritten(masked, header)
                + masked.replace(body, variable -> escape.apply(masked.value(variable, unescape)));
    }

    /** Whether it reads the same without quotes, as a key and as a value. */
    private static boolean canBePlain(String value, boolean inFlow) {
        return !RESERVED.matcher(value).matches()
                && scalars(inFlow ? "{" + value + ": " + value + "}" : value + ": " + value)
                        .equals(List.of(value, value));
    }

    /** Empty if the text is not YAML. */
    private static List<String> scalars(String text) {
        List<String> found = new ArrayList<>();
        try {
            Scanner scanner = scanner(text);
            while (!scanner.checkToken(Token.ID.StreamEnd)) {
                if (scanner.getToken() instanceof ScalarToken scalar) {
                    found.add(scalar.getValue());
                }
            }
            return found;
        } catch (YAMLException | NumberFormatException notYaml) {
            return List.of();
        }
    }

    private static Scanner scanner(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        return new ScannerImpl(new StreamReader(text), options);
    }

    private static String quoted(String value) {
        return '"' + escaped(value) + '"';
    }

    /** For double quotes, in YAML and in JSON. */
    private static String escaped(String value) {
        return UNPRINTABLE
                .matcher(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
                .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
    }

    /** Text that double quotes cannot hold stays as it is. */
    private static String unescaped(String text) {
        List<String> read = text.contains("\\") ? scalars('"' + text + '"') : List.of();
        return read.size() == 1 ? read.getFirst() : text;
    }
}
