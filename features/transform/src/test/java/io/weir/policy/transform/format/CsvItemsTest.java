package io.weir.policy.transform.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.policy.transform.Transform;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** A CSV that comes in pieces is what it is as a whole. */
class CsvItemsTest {
    private static final CsvCodec CODEC = new CsvCodec(Transform.Csv.DEFAULT);
    private static final String[] FIELDS = {"", "x", " ", "ü", "\"\"", "\"a,b\"", "\"a\r\nb\"", "\"\"\"\n\"", "1"};
    private static final String[] ENDS = {"\n", "\r\n", "\n\n", "\r"};

    private static JsonNode inPieces(byte[] body, Random random) throws BodyFault {
        RecordSplitter records = new RecordSplitter(RecordSplitter.Form.CSV, 1 << 20);
        ItemReader reader = CODEC.items();
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (int at = 0; at < body.length; ) {
            int next = Math.min(body.length, at + 1 + random.nextInt(9));
            records.add(Arrays.copyOfRange(body, at, next));
            for (byte[] piece = records.next(); piece != null; piece = records.next()) {
                all.addAll(reader.read(piece));
            }
            at = next;
        }
        byte[] last = records.last();
        if (last != null) {
            all.addAll(reader.read(last));
        }
        reader.end();
        return all;
    }

    @Test
    void anyCsvInAnyPiecesIsTheSame() throws BodyFault {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder(random.nextBoolean() ? "\uFEFFa,b" : "a,b");
            for (int record = random.nextInt(6); record >= 0; record--) {
                text.append(ENDS[random.nextInt(ENDS.length)])
                        .append(FIELDS[random.nextInt(FIELDS.length)])
                        .append(',')
                        .append(FIELDS[random.nextInt(FIELDS.length)]);
            }
            byte[] body =
                    text.toString().getBytes(random.nextInt(9) == 0 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
            assertThat(inPieces(body, random)).as("seed %d", seed).isEqualTo(CODEC.read(body, ""));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b\n1,2\n\n\"3\n\",4\n5\n", "a,b\n1,2\n\"3", "a,a\n1,2", "\n\n", "a\n1\nx\"y\""})
    void whatIsWrongIsSaidAsOfTheWhole(String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        BodyFault whole =
                org.assertj.core.api.Assertions.catchThrowableOfType(BodyFault.class, () -> CODEC.read(body, ""));
        assertThatThrownBy(() -> inPieces(body, new Random(1))).hasMessage(whole.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"sep=\n1\n2\n", "\nsep=;\n1\n", "sep=;\nsep=,\n1\n", "\n\uFEFFa\n1\n"})
    void onlyTheFirstLineDeclaresADelimiterOrAnEncoding(String text) throws BodyFault {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        assertThat(inPieces(body, new Random(1))).isEqualTo(CODEC.read(body, ""));
    }

    @Test
    void namesDoNotBecomeMuchMoreThanWhatCame() throws BodyFault {
        ItemReader reader = CODEC.items();
        reader.read(("n".repeat(1 << 16) + "\n").getBytes(StandardCharsets.UTF_8));
        byte[] record = {'1', '\n'};
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 1_000; i++) {
                        reader.read(record);
                    }
                })
                .isInstanceOf(BodyFault.class)
                .hasMessageContaining("names");
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            sep=;~a;b~1;"2,5"~    | [{"a":"1","b":"2,5"}]          | the line that says the delimiter
            a,b,,~1,2,,~3,4~      | [{"a":"1","b":"2"},{"a":"3","b":"4"}] | columns that were emptied
            a,b,~1,2,3~           | !3 fields                      | but nothing is lost
            a,,b~1,2,3~           | !empty name                    | a column without a name
            """)
    void spreadsheetsWriteIt(String text, String expected, String because) throws Exception {
        byte[] body = text.replace("~", "\r\n").getBytes(StandardCharsets.UTF_8);
        if (expected.startsWith("!")) {
            assertThatThrownBy(() -> CODEC.read(body, ""))
                    .isInstanceOfSatisfying(
                            BodyFault.class,
                            fault -> assertThat(fault.problem().detail()).contains(expected.substring(1)));
            return;
        }
        assertThat(CODEC.read(body, "").toString()).as(because).isEqualTo(expected);
        assertThat(inPieces(body, new Random(1)).toString()).as(because).isEqualTo(expected);
    }

    @Test
    void windows1252IsRead() throws BodyFault {
        byte[] body = {'a', '\n', (byte) 0x80, (byte) 0xe4};
        assertThat(CODEC.read(body, "windows-1252").toString()).isEqualTo("[{\"a\":\"\u20ac\u00e4\"}]");
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [{"a":1.50,"b":"x"},{"c":true,"b":null}] | a,b,c~1.50,x,~,,true~ | a column for each name
            [{"a":"x\\"y,","b":""}]                | a,b~"x""y,",""~       | in quotes where it has to be
            {"a":1}                                  | a~1~                  | one object is one record
            []                                       | ``                    | nothing
            [{"a":[1]}]                              | !"a" is a list        | no form for it
            [1]                                      | !list of objects      | nor for this
            """)
    void isWritten(String json, String expected, String because) throws Exception {
        JsonNode tree = new JsonCodec(9).read(json.getBytes(StandardCharsets.UTF_8), "");
        if (expected != null && expected.startsWith("!")) {
            assertThatThrownBy(() -> CODEC.write(tree))
                    .isInstanceOfSatisfying(
                            BodyFault.class,
                            fault -> assertThat(fault.problem().detail()).contains(expected.substring(1)));
            return;
        }
        assertThat(new String(CODEC.write(tree), StandardCharsets.UTF_8))
                .as(because)
                .isEqualTo(expected == null ? "" : expected.replace("~", "\r\n"));
    }

    @Test
    void whatIsWrittenIsReadAgain() throws BodyFault {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            ArrayNode all = JsonNodeFactory.instance.arrayNode();
            String[] texts = {"", " a", "b ", ",", "\"", "\r\n", "\u00fc", "=1", "x\ny", "sep=;"};
            for (int i = random.nextInt(5); i >= 0; i--) {
                all.addObject()
                        .put("n,1", texts[random.nextInt(texts.length)])
                        .put("m", texts[random.nextInt(texts.length)]);
            }
            assertThat(CODEC.read(new CsvCodec(new Transform.Csv(',', Transform.Types.TEXT, true)).write(all), ""))
                    .as("seed %d", seed)
                    .isEqualTo(all);
        }
    }
}
