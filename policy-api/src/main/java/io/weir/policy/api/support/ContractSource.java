package io.weir.policy.api.support;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.config.model.JsonSource;
import io.weir.config.parse.ContractText;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parsed contract, inline or from a file.
 *
 * @param label its name in error messages
 */
public record ContractSource(String label, ObjectNode tree) {
    private static final int MIB = 1024 * 1024;
    private static final int MAX_BYTES = 16 * MIB;
    /** Allowed with any heap. */
    private static final int SMALL_BYTES = 4 * MIB;
    /** A change holds several trees of a file at once, each many times its size. */
    private static final long HEAP_PER_BYTE = 64;

    private static final JsonLimits ANY =
            new JsonLimits(200, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, true);

    /**
     * Blocks; must not run on a loop.
     *
     * @throws StagingException with the file and line of a read error
     */
    public static ContractSource read(String policy, JsonSource source, ConfigFiles files) {
        return parse(policy, source, bytes(source, files));
    }

    /**
     * Reads and compiles a contract, unless the gateway has the result for the same content. Blocks.
     *
     * @param terms all else that the result depends on
     */
    public static <T> T compiled(
            PolicyModule.Gateway gateway,
            String policy,
            JsonSource source,
            Class<T> type,
            Object terms,
            Function<ContractSource, T> compile) {
        byte[] bytes = bytes(source, gateway.files());
        String label = label(policy, source);
        return gateway.compiled(
                label,
                type,
                List.of(label, source, Sha256.hex(bytes), terms),
                () -> compile.apply(parse(policy, source, bytes)));
    }

    /** Empty if the contract is inline. */
    private static byte[] bytes(JsonSource source, ConfigFiles files) {
        return source instanceof JsonSource.InFile file ? files.read(file.reference(), MAX_BYTES) : new byte[0];
    }

    private static String label(String policy, JsonSource source) {
        return source instanceof JsonSource.InFile file ? file.reference() : "policy \"" + policy + "\"";
    }

    private static ContractSource parse(String policy, JsonSource source, byte[] bytes) {
        String label = label(policy, source);
        if (source instanceof JsonSource.Inline inline) {
            return new ContractSource(label, tree(inline.json()));
        }
        requireHeap(label, bytes.length, Runtime.getRuntime().maxMemory());
        return new ContractSource(label, tree(json(ConfigFiles.text(label, bytes), label)));
    }

    static void requireHeap(String reference, int fileBytes, long heapBytes) {
        if (fileBytes > SMALL_BYTES && fileBytes * HEAP_PER_BYTE > heapBytes) {
            // Some collectors report a little less than -Xmx.
            long advised = (fileBytes / MIB + 2) * HEAP_PER_BYTE;
            throw new StagingException(reference + ": has " + fileBytes + " bytes, too many for a heap of "
                    + heapBytes / MIB + " MiB (expected a smaller file, or WEIR_JAVA_OPTS=-Xmx" + advised + "m)");
        }
    }

    private static String json(String text, String name) {
        try {
            return ContractText.json(text, name);
        } catch (ContractText.UnreadableContractException e) {
            throw new StagingException(String.valueOf(e.getMessage()));
        }
    }

    private static ObjectNode tree(String json) {
        JsonNode tree = BoundedJsonParser.read(json.getBytes(StandardCharsets.UTF_8), ANY, true)
                .tree();
        if (tree instanceof ObjectNode object) {
            return object;
        }
        throw new IllegalStateException("a generated JSON object cannot be parsed");
    }

    /** The exception for an unusable contract. */
    public StagingException refused(String why) {
        return new StagingException(label + why);
    }
}
