package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** The schema of each scalar beside its reader. */
@Tag("slow")
class FieldSchemaTest {
    private static final SchemaRegistry REGISTRY = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
    private static final List<String> SAMPLES = Stream.concat(
                    Stream.of("", "GET /v1/**", "two words", " 5 s ", "1".repeat(64)),
                    Stream.of(
                            ("a * 0 1 +2 007 301 404 1.1 2.50 true false 5s 1.5m 100ms 0s 2d 10kB 1MiB 0.5GiB 50% 125% 0.5% 10/m"
                                            + " p99.9 4xx 200-299 GET RSA Strict admit x-gzip X-Api-Key /a/b Example.COM *.example.com"
                                            + " [::1] [::1]:80 a:1 unix:/a srv:_a._tcp.b ::1 10.0.0.0/8 file:a.png env:A secret:a/b"
                                            + " HTTPS://a.example mailto:a@b.example header:A mcp-tool:a 2027-01-31 2027-01-31T12:00:00Z"
                                            + " grpc-unavailable")
                                    .split(" ", -1)))
            .toList();

    @Test
    void acceptsEveryValueThatTheReaderAccepts() {
        Set<List<Object>> seen = new HashSet<>();
        List<String> rejected = new ArrayList<>();
        int accepted = 0;
        for (Field field : KnownFields.places()) {
            if (field.scalars().isEmpty() || !seen.add(List.of(field.name(), field.scalars()))) {
                continue;
            }
            Schema schema = REGISTRY.getSchema(ConfigurationSchema.of(field));
            for (String sample : SAMPLES) {
                if (field.isValid(StringNode.valueOf(sample).toString())) {
                    accepted++;
                    Stream.of(StringNode.valueOf(sample), ScalarSchema.typed(sample))
                            .filter(value -> !schema.validate(value).isEmpty())
                            .forEach(value -> rejected.add(field.path() + ": " + value));
                }
            }
        }
        assertThat(rejected).isEmpty();
        assertThat(accepted).isGreaterThan(1000);
    }

    @Test
    void hasTheExactRangeOfWholeAmounts() {
        List<ValueType<?>> types = List.of(
                ValueType.duration(Duration.ofMillis(1)),
                ValueType.duration(Duration.ofMillis(100), Duration.ofSeconds(30)),
                ValueType.duration(Duration.ZERO, Duration.ofMinutes(5)),
                ValueType.size(1024, 16 << 20));
        for (ValueType<?> type : types) {
            ObjectNode keywords = JsonNodeFactory.instance.objectNode();
            new ScalarSchema(type.syntax()).addTo(keywords, new LinkedHashSet<>());
            Schema schema = REGISTRY.getSchema(keywords);
            for (String unit : List.of("", "ms", "s", "m", "B", "kB", "KiB", "MiB", "years")) {
                for (int amount :
                        new int[] {0, 1, 2, 5, 6, 16, 17, 30, 31, 99, 100, 300, 301, 1023, 1024, 16_384, 30_001}) {
                    JsonNode value = StringNode.valueOf(amount + unit);
                    assertThat(schema.validate(value).isEmpty())
                            .as("%s as %s", value, type.expected())
                            .isEqualTo(type.apply(value.asString()).isPresent());
                }
            }
        }
    }
}
