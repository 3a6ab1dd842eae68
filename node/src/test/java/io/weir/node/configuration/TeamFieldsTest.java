package io.weir.node.configuration;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.KnownFields;
import io.weir.node.testkit.NeedsFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** No field becomes available to teams because it was added below one that they may set. */
@NeedsFeature(MODELS)
class TeamFieldsTest {
    private static final Path REVIEWED = Path.of("src/test/resources/team-fields.txt");
    private static final String FORMER_NAME = "routes[].rewrite";

    @Test
    void everyFieldThatATeamMaySetWasReviewed() throws IOException {
        Map<String, Set<String>> nested = KnownFields.all().stream()
                .map(path -> List.of(path.replace("[]", "").split("\\.")))
                .filter(path -> path.size() > 2
                        && PartScope.ALLOWED.getOrDefault(path.get(0), Set.of()).contains(path.get(1)))
                .collect(groupingBy(
                        path -> path.get(0) + "." + path.get(1),
                        TreeMap::new,
                        mapping(path -> path.getLast(), toCollection(TreeSet::new))));
        assertThat(nested.entrySet().stream().map(field -> field.getKey() + ": " + String.join(" ", field.getValue())))
                .as(
                        "Add a field to %s if it has no effect outside of the team's routes and consumers."
                                + " Otherwise deny it in PartScope and WeirPolicy first",
                        REVIEWED)
                .containsExactlyElementsOf(Files.readAllLines(REVIEWED));
    }

    @Test
    void theAllowedFieldsExist() throws IOException {
        assertThat(KnownFields.all())
                .containsAll(PartScope.ALLOWED.entrySet().stream()
                        .flatMap(section -> section.getValue().stream().map(field -> section.getKey() + "[]." + field))
                        .filter(field -> !field.equals(FORMER_NAME))
                        .toList());
    }
}
