package io.weir.importers;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces the usual forms of {@code if (!-f $request_filename)} by the {@code try_files} that does the same. */
final class NginxFileTests {
    private static final Pattern MISSING = Pattern.compile("\\( ?!-([ef]) \\$request_filename ?\\)");
    private static final Pattern TO_ONE_FILE =
            Pattern.compile("(?:\\^|\\.|\\^?/?(?:\\.\\*|\\(\\.\\*\\))\\$?) (/[\\w./-]+) last");

    /** With only these beside it, the test decides nothing but the source of the content. */
    private static final Pattern NEUTRAL = Pattern.compile(
            "root|index|expires|add_header|access_log|client_max_body_size|gzip\\w*|proxy_(?!pass$)\\w+");

    private NginxFileTests() {}

    static void replace(Statement server) {
        for (Statement location : server.all("location")) {
            List<Statement> others = location.children.stream()
                    .filter(line -> !NEUTRAL.matcher(line.name).matches())
                    .toList();
            if (others.size() == 1 && others.getFirst().name.equals("if")) {
                replace(server, location, others.getFirst());
            }
        }
    }

    private static void replace(Statement server, Statement location, Statement test) {
        Matcher missing = MISSING.matcher(String.join(" ", test.arguments));
        List<Statement> body = test.children.stream()
                .filter(line -> !line.name.equals("break"))
                .toList();
        if (!missing.matches()
                || body.size() != 1
                || !test.children.getFirst().equals(body.getFirst())
                        && body.getFirst().name.equals("rewrite")) {
            return;
        }
        Statement action = body.getFirst();
        Matcher file = TO_ONE_FILE.matcher(String.join(" ", action.arguments));
        List<String> words = new ArrayList<>(List.of("try_files", "$uri"));
        if (missing.group(1).equals("e")) {
            words.add("$uri/");
        }
        if (action.name.equals("rewrite") && file.matches()) {
            words.add(file.group(1));
        } else if (action.name.equals("proxy_pass") && action.value().matches("https?://[^/$]+")) {
            Statement named = new Statement(test.place, List.of("location", "@missing-" + server.children.size()));
            location.children.stream().filter(line -> !line.equals(test)).forEach(named.children::add);
            named.children.add(action);
            server.children.add(named.takenWhole());
            words.add(named.value());
        } else {
            return;
        }
        Statement tried = new Statement(test.place, words).differs("it stands for the if on this line");
        tried.children.add(action.taken()); // for the report
        location.children.set(location.children.indexOf(test), tried);
    }
}
