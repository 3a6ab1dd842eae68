package io.weir.node.models;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.models.ModelRequest.InvalidException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ModelRequestTest {
    private static long choices(String json) throws InvalidException {
        byte[] body = ("{\"model\":\"m\",\"n\":" + json + "}").getBytes(StandardCharsets.UTF_8);
        return ModelRequest.parse(ModelApi.CHAT, "/", "", body).positiveNumber("n");
    }

    @Test
    void positiveNumbersHaveUpToEightDigits() throws InvalidException {
        assertThat(choices("1")).isOne();
        assertThat(choices("99999999")).isEqualTo(99_999_999);
        for (String other : List.of("0", "-0", "-1", "100000000", "1".repeat(201), "1.0", "1e1", "\"1\"")) {
            assertThatThrownBy(() -> choices(other), other).isInstanceOf(InvalidException.class);
        }
    }

    @Test
    void namesOfModelsAreVisibleAscii() {
        assertThat(List.of("!~", "m".repeat(200))).allMatch(ModelRequest::isModel);
        assertThat(List.of("", "a b", "a\r\n", "\177", "é", "m".repeat(201))).noneMatch(ModelRequest::isModel);
    }

    @Test
    void plainPathsHaveNoEscapesOrParameters() {
        assertThat(ModelApi.isPlain("/v1/a_b.c-D:e@f")).isTrue();
        assertThat(List.of("/%41", "/a;b", "/a\\b", "/a b", "/é")).noneMatch(ModelApi::isPlain);
    }
}
