package io.weir.node.waf;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.state.RuleMatches;
import io.weir.protocol.admin.WafTuning;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TuningTest {
    private static final FalseAlarms.Match SQL = match(942100, "ARGS:text", "ARGS");
    private static final FalseAlarms.Match SHELL = match(932100, "ARGS_POST:text", "ARGS_POST");

    private final List<FalseAlarms> nodes = List.of(new FalseAlarms(), new FalseAlarms());

    private static FalseAlarms.Match match(int rule, String variable, String read) {
        return FalseAlarms.Match.of(
                policies("").getFirst(),
                "wiki",
                new RuleMatches.Match(rule, variable, "why"),
                new RuleSet.Rule(rule, "why", List.of(read.split("\\|")), List.of(), false));
    }

    private void browse(String client, int pages) {
        IntStream.range(0, pages)
                .forEach(_ -> nodes.getFirst().add(new FalseAlarms.Request(client, false, true, List.of())));
    }

    private void detect(String client, boolean accepted, FalseAlarms.Match... matches) {
        nodes.get(1).add(new FalseAlarms.Request(client, true, accepted, List.of(matches)));
    }

    private static List<WafPolicy> policies(String fields) {
        String text = "weir: 1\npolicies: [{ name: fw, waf: { mode: detect" + fields + " } }]";
        return WafModule.policies(
                ConfigReader.read(text, "weir.yaml").document().orElseThrow());
    }

    private WafTuning tuneWith(String fields) {
        return Tuning.of(
                policies(fields), nodes.stream().map(FalseAlarms::clients).toList(), List.of());
    }

    private WafTuning tune(String exclusions) {
        return tuneWith(", exclude: [" + exclusions + "]");
    }

    @Test
    void aMatchCountsOnlyUnderTheSettingsThatHaveCausedIt() {
        browse("ada", 9);
        detect("ada", true, SQL);
        detect("ada", true, FalseAlarms.Match.ofOversize(policies("").getFirst(), "wiki"));

        assertThat(tuneWith("").others()).singleElement().asString().contains("max-body");
        assertThat(tuneWith(", max-body: 1MiB").others()).isEmpty();
        assertThat(tuneWith(", max-body: 1MiB").proposals()).hasSize(1);
        assertThat(tuneWith(", rule-set-folder: 'file:crs4'").proposals()).isEmpty();
    }

    @Test
    void aFieldGetsOneProposalWithItsRulesRequestsAndClientsOverAllNodes() {
        browse("ada", 9);
        detect("ada", true, SQL, SHELL);
        detect("ada", true, SQL);
        browse("bob", 5);
        detect("bob", true, SHELL);

        assertThat(tune(""))
                .isEqualTo(new WafTuning(
                        List.of("fw"),
                        17,
                        3,
                        3,
                        List.of(new WafTuning.Proposal(
                                "fw",
                                "wiki",
                                "ARGS:text",
                                List.of(new WafTuning.Rule(932100, "why"), new WafTuning.Rule(942100, "why")),
                                3,
                                2,
                                false)),
                        List.of(),
                        List.of()));
    }

    @Test
    void namesWithNumbersShareAProposalThatAWiderPatternCovers() {
        browse("ada", 9);
        detect("ada", true, match(942100, "ARGS:json.versions.1.0.1.readme", "ARGS"));
        detect("ada", true, match(942100, "ARGS:json.versions.1.0.2.readme", "ARGS"), match(942100, "ARGS", "ARGS"));
        String target = "ARGS:/^json\\.versions\\.\\d+\\.\\d+\\.\\d+\\.readme$/";

        assertThat(tune("").proposals()).map(WafTuning.Proposal::target).containsExactly(target);
        assertThat(tune("").others()).hasSize(1);
        assertThat(tune("{ targets: ['" + target + "'] }").proposals()).isEmpty();
        assertThat(tune("{ targets: ['ARGS:/^json.versions.*.readme$/'] }"))
                .matches(found -> found.proposals().isEmpty() && found.others().isEmpty());
        assertThat(tune("{ targets: ['ARGS:/^json.versions.*.name$/', 'FILES:/./'] }")
                        .proposals())
                .hasSize(1);
    }

    @Test
    void aFieldWithManyRulesOverAllRoundsIsFreeText() {
        browse("ada", 9);
        detect("ada", true, SQL);

        assertThat(tune("{ rules: [932100, 941100], targets: ['ARGS:text'] }").proposals())
                .singleElement()
                .matches(WafTuning.Proposal::freeText);
        assertThat(tune("{ rules: [932100, 941100], targets: ['ARGS:other'] }").proposals())
                .singleElement()
                .matches(proposal -> !proposal.freeText());
    }

    @ParameterizedTest
    @CsvSource({
        "REQUEST_HEADERS:referer, REQUEST_HEADERS:REFERER|REQUEST_HEADERS:USER-AGENT",
        "ARGS_NAMES:session_id, ARGS_NAMES"
    })
    void oneOfSeveralHeadersOrNamesIsProposed(String variable, String read) {
        browse("ada", 9);
        detect("ada", true, match(932239, variable, read));

        assertThat(tune("").proposals()).map(WafTuning.Proposal::target).containsExactly(variable);
    }

    @ParameterizedTest
    @CsvSource({"5, 2, true, 1", "4, 1, true, 0", "5, 3, true, 0", "50, 1, false, 0"})
    void onlyAcceptedRequestsOfMostlyCleanClientsCount(int pages, int detected, boolean accepted, int proposals) {
        browse("ada", pages);
        IntStream.range(0, detected).forEach(_ -> detect("ada", accepted, SQL));

        assertThat(tune("").proposals()).hasSize(proposals);
    }

    @ParameterizedTest
    @CsvSource({"5000", "60000"})
    void aScanFromManyAddressesYieldsNothingAndDisplacesNobody(int addresses) {
        IntStream.range(0, 9).forEach(_ -> nodes.get(1).add(new FalseAlarms.Request("ada", false, true, List.of())));
        detect("ada", true, SQL);
        for (int address = 0; address < addresses; address++) {
            browse("scanner " + address, 2);
            detect("scanner " + address, true, match(941100, "ARGS:field" + address, "ARGS"));
        }

        assertThat(tune("").proposals()).map(WafTuning.Proposal::target).containsExactly("ARGS:text");
        assertThat(nodes).allMatch(node -> node.clients().all().size() <= 20_000);
    }

    @ParameterizedTest
    @CsvSource({
        "REQUEST_HEADERS:Content-Type, REQUEST_HEADERS:CONTENT-TYPE",
        "ARGS, ARGS",
        "ARGS_NAMES, ARGS",
        "REQUEST_BODY, ARGS",
        "'', ARGS"
    })
    void noWholeRuleOrCollectionIsProposed(String variable, String read) {
        browse("ada", 9);
        detect("ada", true, match(920420, variable, read));

        assertThat(tune("").proposals()).isEmpty();
        assertThat(tune("").others()).map(WafTuning.Proposal::target).containsExactly(variable);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{ routes: [wiki], rules: [942100], targets: ['ARGS:text'] }|0",
                "{ targets: ['ARGS:text'] }|0",
                "{ rules: [942000-942999] }|0",
                "{ routes: [shop], rules: [942100] }|1",
                "{ path: /save, rules: [932100] }|1",
                "{ path: /save, rules: [942100] }|0",
                "{ rules: [942100], targets: ['ARGS:other'] }|1"
            },
            quoteCharacter = '"')
    void whatIsExcludedIsNotProposedAgain(String exclusion, int proposals) {
        browse("ada", 9);
        detect("ada", true, SQL);

        assertThat(tune(exclusion).proposals()).hasSize(proposals);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ARGS:json.password|ARGS:json.password",
                "ARGS:/^free_/|ARGS:/^free_/",
                "ARGS:a b\"c|ARGS:/^a\\x20b\\x22c\\z/",
                "ARGS:json.@ä|ARGS:/^json\\.@\\xc3\\xa4\\z/",
                "ARGS:/a\\/b\\\\ c,=/|ARGS:/a\\x2fb\\\\\\x20c\\x2c\\x3d/"
            })
    void noNameCanEndADirective(String target, String written) {
        assertThat(Exclusions.forEngine(target)).isEqualTo(written);
    }

    @ParameterizedTest
    @CsvSource({"128, 16, 1, 58", "384, 2, 2, 122", "500, 16, 4, 55", "9000, 32, 8, 256", "-100, 2, 1, 40"})
    void theEnginesFitIntoTheMemoryThatIsLeft(long leftMebibytes, int cores, int workers, long growthMebibytes) {
        EngineBudget budget = new EngineBudget(leftMebibytes << 20, cores);

        assertThat(budget.workers()).isEqualTo(workers);
        assertThat(budget.growthBytes(workers) >> 20).isEqualTo(growthMebibytes);
    }
}
