package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextBodyTest {
    @ParameterizedTest
    @CsvSource({
        "multipart/form-data; boundary=x, Accept, */*",
        "application/octet-stream, Content-Encoding, gzip",
        "application/octet-stream, Content-Range, bytes 3-5/6"
    })
    void rejectsABodyThatIsNotTheWholeValue(String type, String header, String value) {
        HttpRequest request = HttpRequest.PUT("/")
                .withEntity(ContentTypes.parse(type), new byte[3])
                .addHeader(RawHeader.create(header, value));
        assertThatThrownBy(() -> TextBody.requireWholeValue(request)).isInstanceOf(AdminException.class);
    }
}
