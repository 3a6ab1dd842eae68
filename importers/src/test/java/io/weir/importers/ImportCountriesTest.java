package io.weir.importers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

class ImportCountriesTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
                    ``; $code = GB; 403 [country:GB], 204
                    ``; $code = ""; 403 [country:unknown], 204
                    ``; $code !~ ^(GB|SE)$; 403 not [country:GB,country:SE], 204
                    ``; $allowed = no; 204 [country:GB,country:SE], 403
                    default=SE source=$remote_addr; $allowed = no; 204 [country:GB,country:SE,country:unknown], 403
                    source=$http_x_client; $code = GB; 501
                    """)
    void testsOfTheCountryBecomeRoutes(String options, String condition, String expected) throws IOException {
        String source = "geoip2 /data/c.mmdb { $code " + options
                + " country iso_code; } map $code $allowed { default no; GB yes; se yes; }"
                + " server { listen 8080; location / { if (" + condition + ") { return 403; } return 204; } }";
        String yaml = Conversion.of(
                        Conversion.Format.NGINX,
                        Files.writeString(folder.resolve("nginx.conf"), source),
                        ImportOptions.NONE)
                .yaml();
        JsonNode config = DataFormat.JSON.mapper().valueToTree(new Yaml().load(yaml));
        assertThat(config.path("routes")
                        .valueStream()
                        .map(route -> route.at("/respond/status")
                                + (route.path("match").has("not") ? " not " : " ")
                                + route.findPath("address"))
                        .map(text -> text.replace("\"", "").strip()))
                .containsExactly(expected.split(", ", -1));
        assertThat(yaml.contains("file:/data/c.mmdb")).isEqualTo(!expected.equals("501"));
    }
}
