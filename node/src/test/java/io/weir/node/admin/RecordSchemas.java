package io.weir.node.admin;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.CustomPropertyDefinition;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerationContext;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import io.weir.node.testkit.Repository;
import io.weir.protocol.admin.Schema;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The schemas of the admin API's responses, made from their records as Jackson writes them. */
final class RecordSchemas {
    private static final String PLACE = "components/schemas";

    private final RecordDocs docs = new RecordDocs(Repository.path("protocols/src/main/java/io/weir/protocol/admin"));
    private final SchemaBuilder builder;

    RecordSchemas() throws IOException, ClassNotFoundException {
        SchemaGeneratorConfigBuilder config = new SchemaGeneratorConfigBuilder(
                        SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
                .with(
                        Option.DEFINITIONS_FOR_ALL_OBJECTS,
                        Option.EXTRA_OPEN_API_FORMAT_VALUES,
                        Option.INLINE_NULLABLE_SCHEMAS,
                        Option.PLAIN_DEFINITION_KEYS);
        config.forTypesInGeneral()
                .withPropertySorter((_, _) -> 0)
                .withDefinitionNamingStrategy((key, _) -> name(key.getType().getErasedType()))
                .withDescriptionResolver(scope -> orNull(docs.of(scope.getType().getErasedType())))
                .withCustomDefinitionProvider(RecordSchemas::inline);
        config.forFields()
                .withRequiredCheck(RecordSchemas::isAlwaysWritten)
                .withNullableCheck(
                        field -> !field.isFakeContainerItemScope() && mayBeNull(field) && isAlwaysWritten(field))
                .withDescriptionResolver(field -> field.isFakeContainerItemScope()
                        ? null
                        : orNull(docs.of(field.getDeclaringType().getErasedType(), field.getName())))
                .withStringFormatResolver(field -> schema(field)
                        .map(Schema::format)
                        .map(RecordSchemas::orNull)
                        .orElse(null))
                .withEnumResolver(field -> schema(field)
                        .map(schema -> List.of(schema.values()))
                        .filter(values -> !values.isEmpty())
                        .orElse(null))
                .withCustomDefinitionProvider(
                        (field, _) -> field.getAnnotationConsideringFieldAndGetter(JsonRawValue.class) == null
                                ? null
                                : new CustomPropertyDefinition(anyObject()));
        builder = new SchemaGenerator(config.build()).buildMultipleSchemaDefinitions();
    }

    /** It is complete after {@link #definitions}. */
    ObjectNode reference(String name) {
        List<Class<?>> named =
                docs.records().stream().filter(type -> name(type).equals(name)).toList();
        if (named.size() != 1) {
            throw new IllegalArgumentException("the schema " + name + " needs one record, but has " + named);
        }
        return builder.createSchemaReference(named.getFirst());
    }

    /** Of the records that have a {@link #reference}, and those within them. */
    ObjectNode definitions() {
        return builder.collectDefinitions(PLACE);
    }

    /** Maps and trees of JSON get no name. */
    private static @Nullable CustomDefinition inline(ResolvedType type, SchemaGenerationContext context) {
        if (type.isInstanceOf(Map.class)) {
            ResolvedType values = context.getTypeContext().getTypeParameterFor(type, Map.class, 1);
            return new CustomDefinition(
                    anyObject().set("additionalProperties", context.createDefinitionReference(values)), true);
        }
        return type.isInstanceOf(JsonNode.class) ? new CustomDefinition(anyObject(), true) : null;
    }

    private static String name(Class<?> type) {
        Schema schema = type.getAnnotation(Schema.class);
        return schema == null || schema.name().isEmpty()
                ? type.getSimpleName().replaceFirst("(Report|View)$", "")
                : schema.name();
    }

    private static boolean isAlwaysWritten(FieldScope field) {
        Include include = Optional.ofNullable(field.getAnnotationConsideringFieldAndGetter(JsonInclude.class))
                .or(() -> Optional.ofNullable(
                        field.getDeclaringType().getErasedType().getAnnotation(JsonInclude.class)))
                .map(JsonInclude::value)
                .orElse(Include.ALWAYS);
        Class<?> type = component(field).getType();
        return switch (include) {
            case ALWAYS -> true;
            case NON_NULL -> !mayBeNull(field);
            case NON_EMPTY -> type.isPrimitive() || type.isRecord() && !mayBeNull(field);
            default -> false;
        };
    }

    private static boolean mayBeNull(FieldScope field) {
        return component(field).getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    private static Optional<Schema> schema(FieldScope field) {
        return Optional.ofNullable(component(field).getAnnotation(Schema.class));
    }

    private static RecordComponent component(FieldScope field) {
        return Stream.of(field.getDeclaringType().getErasedType().getRecordComponents())
                .filter(component -> component.getName().equals(field.getName()))
                .findFirst()
                .orElseThrow();
    }

    private static ObjectNode anyObject() {
        return JsonNodeFactory.instance.objectNode().put("type", "object");
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
