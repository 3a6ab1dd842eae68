package io.weir.policy.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.policy.api.DocumentFiles;
import io.weir.policy.api.support.ContractSource;
import io.weir.policy.graphql.GraphqlPolicy.Persisted;
import io.weir.protocol.hash.Sha256;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A policy's persisted queries, by id and by hash. Immutable. */
final class PersistedQueries {
    private final Map<String, String> textById = new HashMap<>();
    private final Map<String, String> textByHash = new HashMap<>();
    private final Map<String, QueryText> byText = new HashMap<>();
    private final boolean only;
    private final boolean automatic;

    private PersistedQueries(boolean only, boolean automatic) {
        this.only = only;
        this.automatic = automatic;
    }

    /** @throws io.weir.policy.api.StagingException when one of them is none */
    static PersistedQueries of(String policy, Optional<Persisted> persisted, QueryReader reader, DocumentFiles files) {
        PersistedQueries queries = new PersistedQueries(
                persisted.map(Persisted::only).orElse(false),
                persisted.map(Persisted::automatic).orElse(false));
        persisted.ifPresent(some -> queries.add(ContractSource.read(policy, some.queries(), files), reader));
        return queries;
    }

    private void add(ContractSource source, QueryReader reader) {
        ObjectNode tree = source.tree();
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            String id = entry.getKey();
            String text = entry.getValue().textValue();
            if (text == null) {
                throw source.refused(": \"" + id + "\" is not the text of a query");
            }
            try {
                byText.put(text, reader.read(text));
            } catch (Refused e) {
                String why = e.problem().title() + ": " + e.problem().detail();
                throw source.refused(": \"" + id + "\": " + why);
            }
            textById.put(id, text);
            textByHash.put(Sha256.hex(text), text);
        }
    }

    /** Whether other queries are rejected. */
    boolean only() {
        return only;
    }

    /** Whether unknown hashes are forwarded to the backend. */
    boolean automatic() {
        return automatic;
    }

    /** The parsed query; null if the text is not persisted. */
    @Nullable
    QueryText of(String text) {
        return byText.get(text);
    }

    /** Null if the id is unknown. */
    @Nullable
    String withId(String id) {
        return textById.get(id);
    }

    /** Null if the hash is unknown. */
    @Nullable
    String withHash(String hash) {
        String named = textByHash.get(hash.toLowerCase(Locale.ROOT));
        return named != null ? named : textById.get(hash);
    }
}
