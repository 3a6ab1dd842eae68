package io.weir.policy.transform.format;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.policy.api.testkit.Fuzzing;
import io.weir.policy.transform.Transform;
import io.weir.policy.transform.Transform.SoapVersion;
import io.weir.policy.transform.Transform.Types;
import io.weir.policy.transform.format.RecordSplitter.Form;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import io.weir.protocol.json.JsonFactories;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.msgpack.core.MessagePack;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Body formats: a parser returns a bounded tree or a {@link BodyFault}, also in pieces, and the formats can carry that tree. */
public final class BodyFuzzTest {
    private static final int DEPTH = 16;
    private static final Codec JSON = new JsonCodec(DEPTH);
    private static final Codec LINES = new NdjsonCodec(DEPTH);
    private static final CsvCodec CSV = new CsvCodec(new Transform.Csv(',', Types.TEXT, true));
    private static final Codec FORM = new FormCodec(Types.TEXT, DEPTH);
    private static final Codec MSGPACK = new MsgpackCodec(DEPTH);

    /** The corpus refers to them by index. */
    private static final List<Codec> READERS = List.of(
            JSON,
            LINES,
            CSV,
            FORM,
            MSGPACK,
            new CborCodec(DEPTH),
            new YamlCodec(DEPTH),
            new XmlCodec(Transform.Xml.DEFAULT, DEPTH),
            new XmlCodec(new Transform.Xml(Optional.of("r"), Types.TEXT, List.of("a"), List.of("t"), true), DEPTH),
            new ProblemXmlCodec(DEPTH),
            new FormCodec(Types.INFERRED, DEPTH),
            new CsvCodec(new Transform.Csv(';', Types.INFERRED, false)));

    /** They can represent every tree. XML needs more levels than the tree has. */
    private static final List<Codec> LOSSLESS = List.of(
            new JsonCodec(4 * DEPTH),
            new CborCodec(4 * DEPTH),
            new YamlCodec(4 * DEPTH),
            new XmlCodec(Transform.Xml.DEFAULT, 4 * DEPTH));

    private static final ObjectMapper JACKSON = JsonMapper.builder(JsonFactories.PLAIN)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private interface Parser<T> {
        T parse() throws BodyFault;
    }

    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("body", BodyFuzzTest::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        byte[] body = Fuzzing.rest(input);
        int choice = Fuzzing.choice(input, READERS.size() + 1);
        Codec codec = choice < READERS.size() ? READERS.get(choice) : null;
        Optional<JsonNode> tree = allocatingAtMost(
                (4 << 20) + 4096L * body.length,
                () -> attempt(() -> codec == null
                        ? SoapMessage.read(body, "", SoapVersion.V1_1, Transform.Xml.DEFAULT, DEPTH)
                                .value()
                        : codec.read(body, "")));
        checkEqual(Fuzzing.rest(input), body, "the body after parsing");
        if (codec == JSON) {
            checkJson(body, tree);
        } else if (codec == LINES) {
            checkSame(tree, attempt(() -> inPieces(body, Form.LINES, BodyFuzzTest::item)), "in pieces");
        } else if (codec == CSV && BoundedJsonParser.isPlainUtf8(body)) {
            checkSame(tree, attempt(() -> inPieces(body, Form.CSV, CSV.items())), "in pieces");
        }
        if (tree.isPresent()) {
            checkTree(codec, tree.get(), Math.floorMod(tree.get().size() + body.length, LOSSLESS.size()));
        }
    }

    private static <T> Optional<T> attempt(Parser<T> parser) {
        try {
            return Optional.of(parser.parse());
        } catch (BodyFault e) {
            check(e.problem().status() / 100 == 4, "a fault is the client's");
            return Optional.empty();
        }
    }

    private static void checkJson(byte[] body, Optional<JsonNode> tree) {
        JsonLimits limits = new JsonLimits(DEPTH, 1 << 20, 1 << 20, 1 << 20, 1 << 20, false);
        JsonNode guarded = BoundedJsonParser.read(body, limits, true).tree();
        if (tree.isEmpty()) {
            check(
                    attempt(() -> inPieces(body, Form.ARRAY, BodyFuzzTest::item))
                            .isEmpty(),
                    "it is rejected in pieces too");
            return;
        }
        checkSame(tree, Optional.ofNullable(guarded), "the parser of the JSON limits");
        checkSame(tree, Optional.of(JACKSON.readTree(body)), "Jackson's tree");
        if (tree.get().isArray()) {
            checkSame(tree, attempt(() -> inPieces(body, Form.ARRAY, BodyFuzzTest::item)), "in pieces");
        }
    }

    private static List<JsonNode> item(byte[] piece) throws BodyFault {
        return List.of(JsonCodec.read(piece, DEPTH - 1));
    }

    private static JsonNode inPieces(byte[] body, Form form, ItemReader reader) throws BodyFault {
        RecordSplitter records = new RecordSplitter(form, 1 << 20);
        ArrayNode items = JsonNodeFactory.instance.arrayNode();
        for (byte[] piece : Fuzzing.pieces(body)) {
            records.add(piece);
            for (byte[] record = records.next(); record != null; record = records.next()) {
                items.addAll(reader.read(record));
            }
        }
        byte[] last = records.last();
        if (last != null) {
            items.addAll(reader.read(last));
        }
        reader.end();
        return items;
    }

    private static void checkTree(@Nullable Codec source, JsonNode tree, int lossless) {
        // An XML element with attributes and repeated children is an object that contains an array.
        check(depth(tree) <= 2 * DEPTH + 1, "the depth is limited");
        Codec other = LOSSLESS.get(lossless);
        checkSame(
                Optional.of(tree),
                attempt(() -> other.read(other.write(tree), "")),
                other.getClass().getSimpleName());
        if (source != null && List.of(LINES, CSV, FORM, MSGPACK).contains(source)) {
            Optional<byte[]> written = attempt(() -> source.write(tree));
            // CSV without records is written without a header.
            written.filter(bytes -> bytes.length > 0)
                    .ifPresent(bytes ->
                            checkSame(Optional.of(tree), attempt(() -> source.read(bytes, "")), "written and read"));
            written.filter(_ -> source == MSGPACK).ifPresent(BodyFuzzTest::checkWithMessagePack);
        } else {
            attempt(() ->
                    READERS.get(Math.floorMod(tree.hashCode(), READERS.size())).write(tree));
        }
    }

    private static void checkWithMessagePack(byte[] bytes) {
        try (var unpacker = MessagePack.newDefaultUnpacker(bytes)) {
            unpacker.unpackValue();
            check(!unpacker.hasNext(), "the library reads one value");
        } catch (IOException e) {
            throw new AssertionError("the library rejects it", e);
        }
    }

    private static int depth(JsonNode node) {
        int inner = 0;
        for (JsonNode child : node) {
            inner = Math.max(inner, depth(child));
        }
        return node.isContainer() ? inner + 1 : 0;
    }

    private static void checkSame(Optional<JsonNode> expected, Optional<JsonNode> actual, String what) {
        if (expected.isEmpty() || actual.isEmpty() || !expected.get().equals(RandomTrees.BY_VALUE, actual.get())) {
            checkEqual(expected, actual, what);
        }
    }
}
