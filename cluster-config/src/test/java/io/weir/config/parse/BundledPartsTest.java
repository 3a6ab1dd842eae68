package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.change.ConfigDiff;
import io.weir.config.model.GatewayConfig;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.hash.Sha256;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BundledPartsTest {
    private static final String TEXT =
            "weir: 1\npolicies: [{ name: a, address: { deny: ['bundle:./lists/bad.txt'] } }]\n";

    private static Manifest manifest(String content) {
        return Manifest.of(
                List.of("lists/bad.txt"),
                new TreeMap<>(Map.of("lists/bad.txt", content(content), "unnamed", content("x"))));
    }

    private static Manifest.Content content(String text) {
        return new Manifest.Content(Sha256.hex(text), text.length());
    }

    private static Parts parts(String content) {
        return Parts.of("weir: 1\n")
                .with("shop", TEXT)
                .withFiles("shop", manifest(content))
                .withSource("shop", "git");
    }

    @Test
    void theStoredFormKeepsFilesAndSources() {
        Parts parts = parts("one");

        assertThat(Parts.of(parts.stored())).isEqualTo(parts);
        assertThat(parts.files("shop").files()).containsOnlyKeys("lists/bad.txt");
        assertThat(Parts.hasFilesOrSources(parts.stored())).isTrue();
        assertThat(Parts.of("").with(parts.contents()).files()).isEqualTo(parts.files());
        assertThat(parts.without("shop").stored()).isEqualTo("weir: 1\n");
        assertThat(parts.with("shop", "weir: 1\n").files()).isEmpty();
    }

    @Test
    void anObjectChangesWithItsFileAlsoIfOnlyChangedItemsAreParsed() {
        RevisionReader reader = new RevisionReader(0);
        String more =
                "  - { name: b, address: { deny: [10.0.0.0/8] } }\n  - { name: c, address: { deny: [10.0.0.0/8] } }\n";
        String text = "weir: 1\npolicies:\n  - { name: a, address: { deny: ['bundle:lists/bad.txt'] } }\n" + more;
        GatewayConfig before = reader.read(parts("one").with("shop", text).stored(), "x", GatewayConfig.EMPTY)
                .orThrow();
        GatewayConfig after = reader.read(parts("two").with("shop", text).stored(), "x", before)
                .orThrow();

        assertThat(ConfigDiff.between(before, after)).map(Object::toString).containsExactly("policy a: changed");
    }

    @Test
    void theRollbackOfAPendingChangeRestoresFilesAndDeletedParts() {
        Parts before = parts("one");
        Parts.Pending pending = new Parts.Pending(1, "ci", 0, 1, List.of("shop"), List.of(), 0, 0, true);
        for (Parts after : List.of(parts("two"), before.without("shop"))) {
            assertThat(after.changedSince(before)).containsExactly("shop");
            String stored = after.awaiting(pending, before).stored();

            assertThat(Parts.contentsOf(stored)).containsKey(Sha256.hex("one"));
            assertThat(Parts.of(stored).rolledBack()).isEqualTo(before);
            assertThat(Parts.of(stored).confirmed()).isEqualTo(after);
        }
    }

    @Test
    void aPartCannotNameTheFileOfAnother() {
        String copy = TEXT.replace("name: a", "name: b");
        String byDigest = copy.replace("./", Sha256.hex("one") + "/");
        String asPage = "weir: 1\npolicies: [{ name: b, errors: { pages: [{ body: '"
                + Bundle.resolved(Sha256.hex("one"), "lists/bad.txt") + "' }] } }]";
        for (String text : List.of(copy, byDigest, asPage)) {
            assertThat(ConfigReader.read(parts("one").with("other", text).stored(), "x")
                            .mistakes())
                    .singleElement()
                    .satisfies(mistake -> assertThat(mistake.file()).isEqualTo("other"));
        }
    }

    @Test
    void onlyFieldsForPublicContentNameFiles() {
        String text = """
                weir: 1
                defaults: { geo: { databases: ['bundle:geo.mmdb'] } }
                certificates: [{ name: c, chain: 'bundle:chain.pem', key: 'bundle:key.pem' }]
                policies:
                  - { name: e, errors: { pages: [{ body: 'bundle:literal' }, { body: { from: 'bundle:page.html' } }] } }
                """;

        assertThat(BundleReferences.namedIn(text))
                .map(BundleReferences.Named::path)
                .containsExactlyInAnyOrder("chain.pem", "page.html");
        assertThat(ConfigReader.read(text, "x").mistakes())
                .map(ParseResult.Mistake::path)
                .contains("defaults.geo.databases[0]", "certificates[0].key");
    }

    @Test
    void theFilesOfAFolderShareAnIdThatChangesWithAnyOfThem() {
        SortedMap<String, Manifest.Content> files =
                new TreeMap<>(Map.of("waf/a.conf", content("a"), "waf/sub/b.txt", content("b"), "wafer", content("c")));
        Map<String, String> before =
                Manifest.of(List.of("waf/", "waf/sub/", "wafer"), files).references();
        files.put("waf/sub/b.txt", content("other"));
        Map<String, String> after =
                Manifest.of(List.of("waf/", "waf/sub/", "wafer"), files).references();

        assertThat(before.get("waf/sub/b.txt")).isEqualTo(before.get("waf/") + "sub/b.txt");
        assertThat(after.get("waf/a.conf")).isNotEqualTo(before.get("waf/a.conf"));
        assertThat(after.get("wafer")).isEqualTo(before.get("wafer"));
    }

    @Test
    void aStoredPathCannotLeaveTheFolderOfANode() {
        String stored = parts("one").stored().replace(" lists/bad.txt\n", " ../../admin-token\n");
        assertThatThrownBy(() -> Parts.of(stored)).isInstanceOf(IllegalArgumentException.class);
    }
}
