package io.weir.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.weir.protocol.cluster.ClusterMessage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Typed actors drop what they do not match without a word. So each kind of command must be asked for by some class of
 * its actor's package: by {@code onMessage(Command.class)}, by {@code instanceof} or a switch, or by naming the constant of an enum.
 * (What is done then is for each actor's own test.)
 */
final class ActorRules {
    private ActorRules() {}

    @ArchTest
    static void everyCommandOfEveryTypedActorIsHandled(JavaClasses classes) {
        Set<String> unhandled = new TreeSet<>();
        for (JavaClass protocol : protocols(classes)) {
            Set<String> handled = handledIn(classes, protocol.getPackageName());
            leaves(protocol.reflect()).stream()
                    .filter(path -> path.stream().map(Class::getName).noneMatch(handled::contains))
                    .forEach(path -> unhandled.add(path.getLast().getName()));
        }
        assertThat(unhandled).isEmpty();
    }

    @ArchTest
    static void everyMessageBetweenNodesIsHandledBySomeActor(JavaClasses classes) {
        Set<String> handled = handledIn(classes, "io.weir.node");
        Set<String> unhandled = new TreeSet<>();
        for (JavaClass message : classes.that(isSealedMessage())) {
            leaves(message.reflect()).stream()
                    .filter(path -> path.stream().map(Class::getName).noneMatch(handled::contains))
                    .forEach(path -> unhandled.add(path.getLast().getName()));
        }
        assertThat(unhandled).isEmpty();
    }

    /** Jackson reads a field of a sealed type by the names in its annotation only. */
    @ArchTest
    static void everyMessageBetweenNodesHasANameOnTheWire(JavaClasses classes) {
        for (JavaClass message : classes.that(isSealedMessage())) {
            JsonSubTypes named = message.reflect().getAnnotation(JsonSubTypes.class);
            if (named != null) {
                assertThat(Arrays.stream(named.value()).map(JsonSubTypes.Type::value))
                        .as(message.getName())
                        .containsExactlyInAnyOrderElementsOf(leaves(message.reflect()).stream()
                                .map(way -> way.getLast())
                                .toList());
            }
        }
    }

    @ArchTest
    static void everyProtocolOfAnActorIsSealed(JavaClasses classes) {
        assertThat(protocols(classes)).hasSizeGreaterThanOrEqualTo(4);
        assertThat(protocols(classes))
                .allSatisfy(protocol -> assertThat(protocol.reflect().isSealed())
                        .as("%s is sealed", protocol.getName())
                        .isTrue());
    }

    /** Interfaces that are called commands, wherever an actor lives. */
    private static List<JavaClass> protocols(JavaClasses classes) {
        return classes.stream()
                .filter(type -> type.getPackageName().startsWith("io.weir.node"))
                .filter(type -> type.isInterface() && type.getSimpleName().endsWith("Command"))
                .toList();
    }

    private static DescribedPredicate<JavaClass> isSealedMessage() {
        return DescribedPredicate.describe(
                "sealed message",
                type -> type.isInterface()
                        && type.isAssignableTo(ClusterMessage.class)
                        && type.reflect().isSealed());
    }

    /** The names of all classes that code in this package or below asks for. */
    private static Set<String> handledIn(JavaClasses classes, String packageName) {
        Set<String> handled = new HashSet<>();
        classes.stream()
                .filter(type -> type.getPackageName().equals(packageName)
                        || type.getPackageName().startsWith(packageName + "."))
                .forEach(type -> {
                    type.getReferencedClassObjects()
                            .forEach(it -> handled.add(it.getRawType().getName()));
                    type.getInstanceofChecks()
                            .forEach(it -> handled.add(it.getRawType().getName()));
                    handled.addAll(typesInSwitches(type));
                    type.getFieldAccessesFromSelf().stream()
                            .filter(it -> it.getTargetOwner().isEnum()
                                    && !it.getOriginOwner().equals(it.getTargetOwner()))
                            .forEach(it -> handled.add(it.getTargetOwner().getName()));
                });
        return handled;
    }

    /** ArchUnit does not see the patterns of a switch. They are the arguments of its bootstrap method. */
    private static List<String> typesInSwitches(JavaClass type) {
        try (InputStream file = type.getSource().orElseThrow().getUri().toURL().openStream()) {
            return ClassFile.of().parse(file.readAllBytes()).findAttribute(Attributes.bootstrapMethods()).stream()
                    .flatMap(methods -> methods.bootstrapMethods().stream())
                    .filter(method ->
                            method.bootstrapMethod().reference().name().equalsString("typeSwitch"))
                    .flatMap(method -> method.arguments().stream())
                    .filter(ClassEntry.class::isInstance)
                    .map(label -> ((ClassEntry) label).asInternalName().replace('/', '.'))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For each record or enum the way to it, without the root: whoever handles one on the way handles it. */
    private static List<List<Class<?>>> leaves(Class<?> root) {
        List<List<Class<?>>> leaves = new ArrayList<>();
        for (Class<?> permitted :
                root.getPermittedSubclasses() == null ? new Class<?>[0] : root.getPermittedSubclasses()) {
            List<List<Class<?>>> below = permitted.isSealed() ? leaves(permitted) : List.of(List.of());
            for (List<Class<?>> rest : below) {
                List<Class<?>> way = new ArrayList<>(List.of(permitted));
                way.addAll(rest);
                leaves.add(way);
            }
        }
        return leaves;
    }
}
