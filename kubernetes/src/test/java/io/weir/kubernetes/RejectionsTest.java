package io.weir.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ParseResult.Mistake;
import io.weir.kubernetes.translate.Item;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import io.weir.kubernetes.translate.Translation;
import io.weir.protocol.json.DataFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class RejectionsTest {
    private static final String PART = """
            {"weir":1,
            "certificates":[
            {"name":"site","chain":"secret:shop/site/tls.crt@7"}
            ],
            "policies":[
            {"name":"old"},
            {"name":"innocent"},
            {"name":"guilty","users":"secret:shop/users/auth@3"}
            ]}
            """;
    private static final String LIVE = "{\"policies\":[{\"name\":\"old\"}]}";
    private static final ObjectKey SECRET = new ObjectKey(Kind.SECRET, "shop", "site");
    private static final Item SITE = new Item("certificates", "site");
    private static final Item GUILTY = new Item("policies", "guilty");
    private static final Translation TRANSLATION = new Translation(
            PART,
            Map.of(),
            Set.of(),
            Set.of(),
            Map.of(),
            List.of(),
            item -> Optional.of(SECRET).filter(_ -> item.equals(SITE)));

    private final Rejections rejections = new Rejections();

    private static Function<ObjectKey, Optional<Resource>> secret(String content) {
        ObjectNode secret = DataFormat.JSON.mapper().createObjectNode();
        secret.putObject("data").put("tls.crt", content);
        return key -> Optional.of(Resource.of(Kind.SECRET, secret)).filter(_ -> key.equals(SECRET));
    }

    private boolean blame(String reason) {
        return rejections.blame(reason, LIVE, TRANSLATION, secret("7"));
    }

    @Test
    void aNamedItemIsLeftOutUntilItsObjectChanges() {
        assertThat(blame("certificate site: it has expired")).isTrue();
        assertThat(blame("certificate site: it has expired")).as("no progress").isFalse();
        assertThat(blame("listener of-another-part: the address is in use")).isFalse();
        rejections.expire(secret("7"));
        assertThat(rejections.reasons()).isEqualTo(Map.of(SITE, "it has expired"));
        rejections.expire(secret("8"));
        assertThat(rejections.reasons()).isEmpty();
    }

    @Test
    void aNamedPolicyIsLeftOutWhateverItsReasonQuotes() {
        assertThat(blame("policy old: cannot parse secret:shop/users/auth@3")).isTrue();
        assertThat(rejections.reasons()).containsOnlyKeys(new Item("policies", "old"));
    }

    @Test
    void withoutTheEngineAllNewFirewallsAreLeftOutAtOnce() {
        String part = "{'policies':[{'name':'a','waf':{}},{'name':'b','waf':{}},{'name':'waf','cors':{}}]}"
                .replace('\'', '"');
        Translation translation =
                new Translation(part, Map.of(), Set.of(), Set.of(), Map.of(), List.of(), _ -> Optional.empty());
        rejections.blame("policy a: ModSecurity cannot be loaded: no such file", LIVE, translation, secret("7"));
        assertThat(rejections.reasons()).containsOnlyKeys(new Item("policies", "a"), new Item("policies", "b"));
    }

    @Test
    void anItemIsFoundByItsSecretOrItsLine() {
        assertThat(blame("secret:shop/users/auth@3, line 1: is not a user name"))
                .isTrue();
        assertThat(rejections.blame(
                        List.of(
                                new Mistake("kubernetes", 3, 1, "certificates[0].name", "is taken", ""),
                                new Mistake("main", 6, 1, "routes[0]", "is wrong", "")),
                        TRANSLATION,
                        secret("7")))
                .isTrue();
        assertThat(rejections.reasons()).containsOnlyKeys(GUILTY, SITE).containsEntry(SITE, "name: is taken");
    }

    @Test
    void changedPoliciesAreLeftOutOnTrialAndOnlyTheLastStaysOut() {
        assertThat(Stream.generate(() -> blame("no item is named")).limit(2)).containsOnly(true);
        assertThat(rejections.accepted()).isTrue();
        assertThat(rejections.reasons()).containsOnlyKeys(GUILTY);
        assertThat(rejections.accepted()).isFalse();
    }

    @Test
    void nothingStaysOutIfNoPolicyIsTheCause() {
        assertThat(Stream.generate(() -> blame("the heap is too small")).limit(3))
                .containsExactly(true, true, false);
        assertThat(rejections.reasons()).isEmpty();
    }
}
