package io.weir.policy.transform.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.policy.api.testkit.Seeds;
import io.weir.policy.transform.Transform;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonToXmlTest {
    private static final String DAMAGE = "\"\\{}[],:e-0.a\u0000";

    private static byte[] bytes(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Returns whether the body was converted without a tree. */
    private static boolean agrees(byte[] json, Transform.Xml form, int depth) {
        XmlCodec xml = new XmlCodec(form, depth);
        byte[] direct = xml.fromJson(json);
        if (direct != null) {
            String expected;
            try {
                expected = text(xml.write(JsonCodec.read(json, depth)));
            } catch (BodyFault e) {
                expected = e.toString();
            }
            assertThat(text(direct)).as("%s as %s", text(json), form).isEqualTo(expected);
        }
        return direct != null;
    }

    @Test
    void writesWhatATreeWouldOrGivesUp() throws BodyFault {
        Random random = new Random(Seeds.ofCommit());
        RandomTrees trees = new RandomTrees(random);
        List<String> names = List.of("a", "item", "weir:item", "", "b c", "root", "ä", "xml", "true");
        int converted = 0;
        for (int i = 0; i < 20_000; i++) {
            Transform.Xml form = new Transform.Xml(
                    random.nextInt(4) == 0 ? Optional.of("item") : Optional.empty(),
                    random.nextInt(4) == 0 ? Transform.Types.TEXT : Transform.Types.INFERRED,
                    random.nextInt(4) == 0 ? names : List.of(),
                    random.nextInt(4) == 0 ? names : List.of(),
                    random.nextInt(4) != 0);
            String written = text(JsonCodec.text(trees.next(3)));
            byte[] json = (i % 2 == 0 ? written : written.replace("\"@", "\"")).getBytes(StandardCharsets.UTF_8);
            if (i % 5 == 0) {
                json[random.nextInt(json.length)] = (byte) DAMAGE.charAt(random.nextInt(DAMAGE.length()));
            }
            converted += agrees(json, form, 1 + random.nextInt(5)) ? 1 : 0;
        }
        assertThat(converted).isGreaterThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[-0,-0.0,-0.5,0.0000001,1e2,1E-2,-123456789012345,1234567890123456,0.00000000000001]",
                "{'xml:lang':{'a':[[1]],'b':[],'c':[{}]}}",
                "\ufeff{'a':{'b':1},'c':{'d':'\\u0074rue'}}"
            })
    void convertsSpellingsThatTreesDoNotKeep(String json) {
        assertThat(agrees(bytes(json), Transform.Xml.DEFAULT, 8)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1 2", "{'a':1,'\\u0061':2}", "['\\ud83d']", "{'\\ud83d':1}", "1e1000", "{'a':[1"})
    void givesUpOnFaults(String json) {
        assertThat(agrees(bytes(json), Transform.Xml.DEFAULT, 8)).isFalse();
    }

    @Test
    void aLongNameCannotMultiplyTheSizeOfABody() {
        byte[] json = bytes("{'" + "n".repeat(5_000) + "':[" + "0,".repeat(2_000) + "0]}");
        XmlCodec xml = new XmlCodec(Transform.Xml.DEFAULT, 8);
        assertThat(xml.fromJson(json)).isNull();
        assertThatThrownBy(() -> xml.write(JsonCodec.read(json, 8))).hasMessageContaining("too long to repeat");
    }
}
