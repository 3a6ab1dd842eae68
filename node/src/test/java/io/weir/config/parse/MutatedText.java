package io.weir.config.parse;

import java.util.Random;

/** A text with some random slips in it. */
final class MutatedText {
    private static final String[] SHARDS = {
        "\n",
        " ",
        "\t",
        ":",
        "{",
        "}",
        "[",
        "]",
        ",",
        "\"",
        "'",
        "#",
        "&a ",
        "*a",
        "!!x",
        "- ",
        "? ",
        "| ",
        "null",
        "~",
        "0",
        "-1",
        "\u0000",
        "\ud800",
        "1/s",
        "%",
        "name",
        "to",
        "{a}",
        "/**",
        "..",
        "\\",
        "---\n",
        "<<: *a\n",
        "99999999999999999999"
    };

    private MutatedText() {}

    static String of(String text, Random random) {
        StringBuilder mutated = new StringBuilder(text);
        int times = 1 + random.nextInt(4);
        for (int i = 0; i < times; i++) {
            int at = random.nextInt(mutated.length() + 1);
            switch (random.nextInt(4)) {
                case 0 -> mutated.insert(at, SHARDS[random.nextInt(SHARDS.length)]);
                case 1 -> mutated.delete(at, Math.min(mutated.length(), at + 1 + random.nextInt(20)));
                case 2 -> mutated.setLength(Math.max(1, at));
                default ->
                    mutated.insert(at, mutated.substring(at, Math.min(mutated.length(), at + random.nextInt(200))));
            }
        }
        return mutated.toString();
    }
}
