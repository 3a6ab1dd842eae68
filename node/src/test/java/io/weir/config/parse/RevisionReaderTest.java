package io.weir.config.parse;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Route;
import io.weir.node.testkit.NeedsFeature;
import io.weir.policy.api.testkit.Scale;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RevisionReaderTest {
    private static final String BEGIN = """
            weir: 1
            listeners:
              - { name: main, address: "127.0.0.1:80" }
            upstreams:
              - name: a
                endpoints: [ "127.0.0.1:81" ]
            policies:
              - { name: limit, rate-limit: { key: address, rate: 1/s } }
            """;

    private static final String CERTIFICATE = "certificates: [{ name: own, uploaded: true }]\n";

    private static String block(int i) {
        return "  - name: r" + i + " # \"it's\"\n    match: { path: '/p" + i + "/{id}' }\n"
                + (i % 2 == 0 ? "    policies: [ limit ]\n" : "") + "    to: a\n";
    }

    private static String flow(int i) {
        return "  - { name: r" + i + ", match: { path: '/p" + i + "' }, respond: { body: \"say 'hi', - or [\" } }\n";
    }

    private static String consumer(int i) {
        return "  - name: c" + i + "\n    api-keys:\n      - sha256: " + String.format("%064x", i) + "\n";
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining());
    }

    private static final String DOCUMENT = BEGIN + "routes:\n" + lines(12, RevisionReaderTest::block) + "consumers:\n"
            + lines(9, RevisionReaderTest::consumer);

    @Test
    void aChangedTextMeansWhatItMeansToOneWhoReadsItForTheFirstTime() {
        String flows = BEGIN + "consumers:\n" + lines(3, RevisionReaderTest::consumer) + "routes:\n"
                + lines(15, RevisionReaderTest::flow);
        String json = ConfigText.json(DOCUMENT, ConfigText.Secrets.SHOWN);
        int valid = 0;
        for (long seed = 0; seed < Scale.of(240, 4_800); seed++) {
            Random random = new Random(seed);
            String first = random.nextInt(3) == 0 ? json : random.nextBoolean() ? DOCUMENT : flows;
            RevisionReader reader = new RevisionReader(0);
            GatewayConfig live =
                    reader.read(first, "t.yaml", GatewayConfig.EMPTY).orThrow();
            String text = first;
            for (int i = 0; i < 3; i++) {
                String next = random.nextBoolean() ? edited(text, random) : edited(edited(text, random), random);
                ParseResult fresh = ConfigReader.read(next, "t.yaml");

                ParseResult read = reader.read(next, "t.yaml", live);

                assertThat(read.document()).as("seed " + seed + "\n" + next).isEqualTo(fresh.document());
                assertThat(read.mistakes()).isEqualTo(fresh.mistakes());
                if (read.document().isPresent()) {
                    valid++;
                    text = next;
                    live = read.orThrow();
                }
            }
        }
        assertThat(valid).isGreaterThan(Scale.of(150, 3_000));
    }

    @Test
    @NeedsFeature(PORTAL)
    void reusedRoutesKeepTheirTargetsAndFollowThePlans() {
        String portal = "  - { name: shop, match: { path: /shop/** }, policies: [login], portal: { plans: [free] } }\n";
        String text = BEGIN
                + "  - { name: login, authenticate: { any-of: [{ jwt: { issuer: 'https://id', audience: a } }] } }\n"
                + "routes:\n" + lines(3, RevisionReaderTest::flow) + portal
                + "  - { name: sold, match: { path: /sold }, policies: [login], to: a }\n"
                + lines(3, i -> flow(i + 3)) + "plans: [{ name: free, routes: [sold] }]\n";
        RevisionReader reader = new RevisionReader(0);
        GatewayConfig live = reader.read(text, "t.yaml", GatewayConfig.EMPTY).orThrow();
        GatewayConfig moved =
                reader.read(text.replace("/p0", "/q0"), "t.yaml", live).orThrow();
        assertThat(moved.routes().get(3)).isSameAs(live.routes().get(3));

        for (String next : List.of(
                text.replace("/p5", "/q5"),
                text.replace("name: free", "name: paid"),
                text.replace("plans: [free]", "plans: [free], name: Shop"),
                text.replace(portal, ""),
                text)) {
            ParseResult fresh = ConfigReader.read(next, "t.yaml");
            ParseResult read = reader.read(next, "t.yaml", live);
            assertThat(read.document()).as(next).isEqualTo(fresh.document());
            assertThat(read.mistakes()).isEqualTo(fresh.mistakes());
        }
    }

    /** What people do to a document; mostly it stays valid. */
    private static String edited(String text, Random random) {
        int line = text.indexOf('\n', random.nextInt(text.length())) + 1;
        int item = text.indexOf("\n  - ", random.nextInt(text.length()));
        int end = text.indexOf("\n  - ", item + 1);
        return switch (random.nextInt(5)) {
            case 0 -> MutatedText.of(text, random);
            case 1 -> text.replaceFirst("/p" + random.nextInt(15), "/q" + random.nextInt(1_000));
            case 2 -> item < 0 || end < 0 ? text : text.substring(0, item) + text.substring(end);
            case 3 -> text.substring(0, line) + "# it's new: - [\n" + text.substring(line);
            default -> text.replaceFirst("([rc])" + random.nextInt(9) + "\\b", "$1-" + random.nextInt(1_000));
        };
    }

    @Test
    void whatStandsInBothTextsIsNotReadAgain() {
        RevisionReader reader = new RevisionReader(0);
        GatewayConfig first =
                reader.read(DOCUMENT, "t.yaml", GatewayConfig.EMPTY).orThrow();
        String changed = DOCUMENT.replace("/p6/", "/p6-moved/");
        GatewayConfig second =
                reader.read(changed, "t.yaml", GatewayConfig.EMPTY).orThrow();
        String again = changed.replace("/p1/", "/p1-moved/");
        GatewayConfig third = reader.read(again, "t.yaml", GatewayConfig.EMPTY).orThrow();

        assertThat(shared(first, second)).containsExactly(0, 1, 2, 3, 4, 5, 8, 9, 10);
        assertThat(shared(second, third)).containsExactly(0, 3, 4, 5, 6, 7, 8, 9, 10);
        assertThat(third).isEqualTo(ConfigReader.read(again, "t.yaml").orThrow());
    }

    @Test
    void upstreamsAndWhatLiesBetweenTwoChangesAreNotReadAgain() {
        String first =
                DOCUMENT.replace("upstreams:\n", "upstreams:\n" + lines(8, RevisionReaderTest::upstream)) + CERTIFICATE;
        RevisionReader reader = new RevisionReader(0);
        GatewayConfig before = reader.read(first, "t.yaml", GatewayConfig.EMPTY).orThrow();
        String next = first.replace(upstream(1), upstream(1) + upstream(100))
                .replace(block(11), block(11) + block(12).replace("to: a", "to: u5"));
        GatewayConfig after = reader.read(next, "t.yaml", GatewayConfig.EMPTY).orThrow();
        assertThat(after).isEqualTo(ConfigReader.read(next, "t.yaml").orThrow());
        assertThat(shared(before, after)).contains(1, 5, 9);
        assertThat(after.upstreams().get(6)).isSameAs(before.upstreams().get(5));

        for (String invalid : List.of(
                next.replace(CERTIFICATE, ""), next.replace("name: u100", "name: u5"), next.replace(upstream(5), ""))) {
            reader.read(next, "t.yaml", GatewayConfig.EMPTY).orThrow();
            assertThat(reader.read(invalid, "t.yaml", GatewayConfig.EMPTY).mistakes())
                    .isNotEmpty()
                    .isEqualTo(ConfigReader.read(invalid, "t.yaml").mistakes());
        }
    }

    private static String upstream(int i) {
        return "  - { name: u" + i + ", endpoints: [ 'b:81' ]" + (i == 4 ? ", tls: { certificate: own }" : "") + " }\n";
    }

    /** Which routes are the very objects of the earlier document. */
    private static IntStream shared(GatewayConfig before, GatewayConfig after) {
        Set<Route> known = Collections.newSetFromMap(new IdentityHashMap<>());
        known.addAll(before.routes());
        return IntStream.range(0, after.routes().size())
                .filter(i -> known.contains(after.routes().get(i)));
    }

    @Test
    void aNameThatIsThereAlreadyIsFoundWithBothItsLines() {
        RevisionReader reader = new RevisionReader(0);
        reader.read(DOCUMENT, "t.yaml", GatewayConfig.EMPTY).orThrow();
        String twice = DOCUMENT.replace("name: r9 ", "name: r1 ");

        assertThat(reader.read(twice, "t.yaml", GatewayConfig.EMPTY).mistakes())
                .isEqualTo(ConfigReader.read(twice, "t.yaml").mistakes())
                .isNotEmpty();
    }

    @Test
    void reusedItemsAreCheckedAgainstTheChange() {
        String first = DOCUMENT.replace("policies: [ limit ]", "policies: []")
                .replace("'/p4/{id}' }\n    policies: []", "'/p4/{id}' }\n    policies: [ limit ]");
        for (String invalid : List.of(
                first.replace("name: limit", "name: other"),
                first.replace("key: address", "key: consumer"),
                first.replace("/p1/", "/p7/"),
                first.replace("name: c1\n", "name: c5\n"),
                first + consumer(3).replace("c3", "new"))) {
            RevisionReader reader = new RevisionReader(0);
            reader.read(first, "t.yaml", GatewayConfig.EMPTY).orThrow();

            assertThat(reader.read(invalid, "t.yaml", GatewayConfig.EMPTY).mistakes())
                    .as(invalid)
                    .isNotEmpty()
                    .isEqualTo(ConfigReader.read(invalid, "t.yaml").mistakes());
        }
    }
}
