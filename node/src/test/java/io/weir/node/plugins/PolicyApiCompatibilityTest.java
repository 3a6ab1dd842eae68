package io.weir.node.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.testkit.Jars;
import io.weir.node.testkit.PreviousRelease;
import io.weir.policy.api.Filter;
import io.weir.protocol.http.Problem;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.ClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A plugin that was compiled against an earlier release links with these classes, if it uses the names that the docs show. */
@Tag("process")
class PolicyApiCompatibilityTest {
    private static final Pattern API = Pattern.compile(
            "io\\.weir\\.(policy\\.api\\..*|protocol\\.http\\.(RequestHead|ParsedResponse|HeaderName|Method|Problem).*"
                    + "|config\\.parse\\.(PolicyKind|MappingReader|Value(Parser|Type)|Syntax|ConfigChecker\\$Findings).*"
                    + "|config\\.model\\.Policy)");

    /** Plugins implement these, so a new method needs a default. */
    private static final Set<String> IMPLEMENTED = Set.of(
            "Policy",
            "PolicyModule",
            "Filter",
            "ResponseObserver",
            "RequestTranslation",
            "ResponseTranslation",
            "BodyTranslation",
            "StoredBody",
            "StreamingResponse$Body");

    @ParameterizedTest
    @MethodSource("io.weir.node.testkit.PreviousRelease#tested")
    void noDocumentedNameIsRemovedOrChanged(PreviousRelease release, @TempDir Path folder) throws Exception {
        Path released = release.classes();
        List<JApiCmpArchive> current = new ArrayList<>();
        for (Path classes : Stream.of(Filter.class, Policy.class, Problem.class)
                .map(Jars::sourceOf)
                .distinct()
                .toList()) {
            current.add(archive(Jars.pack(classes, folder.resolve(current.size() + ".jar"))));
        }
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        options.getFilters().getIncludes().add((ClassFilter)
                type -> API.matcher(type.getName()).matches());

        List<JApiClass> compared = new JarArchiveComparator(options).compare(List.of(archive(released)), current);

        assertThat(compared).extracting(JApiClass::getFullyQualifiedName).contains(Filter.class.getName());
        Set<String> documented = documentedNames();
        assertThat(documented).contains("FilterContext", "onRequest");
        assertThat(compared.stream().flatMap(type -> breaks(type, documented))).isEmpty();
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), "0");
    }

    /** The words of the page about plugins, and of the example. */
    private static Set<String> documentedNames() throws IOException {
        StringBuilder text = new StringBuilder(Files.readString(Path.of("../docs/reference/plugins.md")));
        try (Stream<Path> example = Files.walk(Path.of("../examples/plugin/src"))) {
            for (Path file : example.filter(Files::isRegularFile).toList()) {
                text.append(' ').append(Files.readString(file));
            }
        }
        return Set.copyOf(List.of(text.toString().split("\\W+")));
    }

    /** A type that a documented method returns is not named itself, so a member counts by its own name. */
    private static Stream<String> breaks(JApiClass type, Set<String> documented) {
        String name = type.getFullyQualifiedName();
        boolean implemented = IMPLEMENTED.contains(name.substring(name.lastIndexOf('.') + 1));
        boolean named = documented.contains(name.replaceFirst(".*[.$]", ""));
        return Stream.<Stream<? extends JApiCompatibility>>of(
                        Stream.of(type).filter(_ -> named),
                        type.getConstructors().stream().filter(_ -> named),
                        type.getMethods().stream()
                                .filter(method -> implemented || documented.contains(method.getName())),
                        type.getFields().stream().filter(field -> documented.contains(field.getName())))
                .<JApiCompatibility>flatMap(members -> members)
                .filter(member -> member.getCompatibilityChanges().stream()
                        .anyMatch(change -> !change.isBinaryCompatible()
                                || implemented
                                        && change.getType() == JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE))
                .map(member -> name + ": " + member);
    }
}
