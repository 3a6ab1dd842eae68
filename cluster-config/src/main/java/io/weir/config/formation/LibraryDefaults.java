package io.weir.config.formation;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The default settings of a library, with Weir's changes. Parsing and resolving them takes a tenth of a node's start, so the
 * launcher stores the result as a resource. Thread-safe.
 */
public enum LibraryDefaults {
    PEKKO_CORE("pekko", "pekko.conf"),
    PEKKO_EDGE("pekko", "edge.conf", "pekko.conf"),
    KAMON("kamon");

    private static final ClassLoader CLASSES = LibraryDefaults.class.getClassLoader();

    private final String section;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> files;

    LibraryDefaults(String section, String... files) {
        this.section = section;
        this.files = List.of(files);
    }

    /** The name of the optional resource that has the text of {@link #toJson}. */
    public String resource() {
        return "weir-defaults/" + name() + ".json";
    }

    public String toJson() {
        return resolve(ConfigFactory.empty()).root().render(ConfigRenderOptions.concise());
    }

    /** The resolved settings. Defaults refer to each other, so with overrides or system properties they are resolved anew. */
    public Config with(Config overrides) {
        boolean hasProperties = System.getProperties().stringPropertyNames().stream()
                .anyMatch(name -> name.startsWith(section + ".") || name.startsWith("config."));
        if (hasProperties || !overrides.entrySet().isEmpty()) {
            return resolve(overrides);
        }
        try (InputStream stored = CLASSES.getResourceAsStream(resource())) {
            return stored == null ? resolve(overrides) : fromJson(stored);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Config resolve(Config overrides) {
        Config own = files.stream().map(SettingLayers::resource).reduce(overrides, Config::withFallback);
        Config all = ConfigFactory.load(CLASSES, own);
        return all.withOnlyPath(section).withFallback(all.withOnlyPath("ssl-config"));
    }

    /** Jackson reads this several times faster than the library's own parser. */
    public static Config fromJson(InputStream json) throws IOException {
        try (JsonParser parser = new JsonFactory().createParser(json)) {
            parser.nextToken();
            return ConfigValueFactory.fromMap(readObject(parser), "defaults").toConfig();
        }
    }

    private static Map<String, @Nullable Object> readObject(JsonParser parser) throws IOException {
        Map<String, @Nullable Object> fields = new HashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            fields.put(name, readValue(parser));
        }
        return fields;
    }

    private static @Nullable Object readValue(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> {
                List<@Nullable Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(readValue(parser));
                }
                yield items;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> parser.getValueAsString();
        };
    }
}
