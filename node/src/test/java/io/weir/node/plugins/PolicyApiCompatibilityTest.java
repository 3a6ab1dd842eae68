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

/** A plugin that was compiled against an earlier release links with these classes. */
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
    void nothingOfTheApiIsRemovedOrChanged(PreviousRelease release, @TempDir Path folder) throws Exception {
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
        assertThat(compared.stream().flatMap(PolicyApiCompatibilityTest::breaks))
                .isEmpty();
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), "0");
    }

    private static Stream<String> breaks(JApiClass type) {
        String name = type.getFullyQualifiedName();
        boolean implemented = IMPLEMENTED.contains(name.substring(name.lastIndexOf('.') + 1));
        return Stream.<List<? extends JApiCompatibility>>of(
                        List.of(type), type.getConstructors(), type.getMethods(), type.getFields())
                .flatMap(List::stream)
                .filter(member -> member.getCompatibilityChanges().stream()
                        .anyMatch(change -> !change.isBinaryCompatible()
                                || implemented
                                        && change.getType() == JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE))
                .map(member -> name + ": " + member);
    }
}
