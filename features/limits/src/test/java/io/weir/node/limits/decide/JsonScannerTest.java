package io.weir.node.limits.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonScannerTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            /usage/total | {'usage': {'in': 1, 'total': 42}}                        | 42
            /usage/total | {'usage': null} {'usage': {'total': 7}} {'usage': {'total': 3}} | 7
            /usage/total | {'total': 9, 'a': {'usage': {'total': 9}}, 'usage': {}, 'b': {'total': 9}} | 0
            /usage/total | {'text': '\\'},\\'usage\\':{\\'total\\':9}', 'usage': {'total': 2}} | 2
            /usage/total | {'path': 'c:\\\\', 'usage': {'totals': 9, 'tot': 9, 'total': 2.5e1}} | 25
            /usage/total | {'usage': {'x': 'total', 'y': 9, 'z': ['total', 9]}}       | 0
            /usage/total | {'usage': {'total': '9'}} {'usage': {'total': [9]}}         | 0
            /usage/total | {'usage': {'total': -9}} {'usage': {'total': 1-2}}          | 0
            /usage/total | ]]}, {'ok': true, 'usage': {'a': [{}, []], 'total': 5}}     | 5
            /usage/total | [{'usage': {'total': 3}}, {'usage': {'total': 8}}, [{'usage': {'total': 9}}]] | 8
            /1/n         | [{'n': 9}, {'n': 4}]                                        | 4
            /items/1/n   | {'items': [{'n': 9}, {'n': 4}, {'n': 9}]}                   | 4
            /a~1b/ü      | {'a/b': {'ü': 6}}                                          | 6
            """)
    void findsTheNumberAtThePointerOnly(String pointer, String json, double expected) {
        JsonScanner scanner = new JsonScanner(new JsonScanner.Pointers(List.of(pointer)));
        for (byte next : json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)) {
            scanner.take(next);
        }
        assertThat(scanner.highest(List.of(pointer))).isEqualTo(expected);
    }
}
