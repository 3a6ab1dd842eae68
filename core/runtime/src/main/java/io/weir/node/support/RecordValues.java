package io.weir.node.support;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Visits all that a record contains, so that a search needs no list of fields, which a new field could be missing from. */
public final class RecordValues {
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return Stream.of(type.getRecordComponents())
                    .filter(component -> !component.getType().isPrimitive() && component.getType() != String.class)
                    .map(RecordComponent::getAccessor)
                    .filter(_ -> Modifier.isPublic(type.getModifiers()))
                    .toList();
        }
    };

    private RecordValues() {}

    /** Descends into public records, collections, the values of maps, and optionals. Components that are texts or primitives are left out. */
    public static void forEach(@Nullable Object value, Consumer<Object> visitor) {
        if (value == null) {
            return;
        }
        visitor.accept(value);
        switch (value) {
            case Record _ ->
                ACCESSORS.get(value.getClass()).forEach(accessor -> forEach(read(accessor, value), visitor));
            case Collection<?> items -> items.forEach(item -> forEach(item, visitor));
            case Map<?, ?> map -> forEach(map.values(), visitor);
            case Optional<?> optional -> forEach(optional.orElse(null), visitor);
            default -> {}
        }
    }

    private static @Nullable Object read(Method accessor, Object record) {
        try {
            return accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(accessor + " cannot be called", e);
        }
    }
}
