package io.weir.node.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.weir.config.model.Consumer;
import io.weir.config.parse.ConfigReader;
import io.weir.node.consumers.ConsumerImport.Scope;
import io.weir.node.consumers.ImportLine.Mode;
import io.weir.node.testkit.TestConsumers;
import io.weir.protocol.admin.ConsumerReports.Imported;
import io.weir.protocol.admin.ConsumerReports.RejectedLine;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the lines, {@code #a} stands for the hash of the key {@code a}. */
@Tag("slow")
class ConsumerImportTest {
    private static final ActorSystem<Void> SYSTEM =
            ActorSystem.create(Behaviors.empty(), "imports", ConfigFactory.parseString("pekko.actor.provider=local"));
    private static final String TERMS =
            "'name':'ci','not-before':'2020-01-01T00:00:00Z','expires':'2021-01-01T00:00:00Z','scopes':['read']";
    private static final String PASSWORD =
            "$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4";

    /** More than two commands take. */
    private static final int MANY = 2 * ConsumerImport.BATCH_LINES + 100;

    private final TestConsumers log = new TestConsumers();
    private final ConsumerStore store =
            new ConsumerStore(log.stored, log, List::of, _ -> Optional.empty(), ForkJoinPool.commonPool());

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static String json(String text) {
        return Pattern.compile("#(\\w+)").matcher(text.replace('\'', '"')).replaceAll(key -> Sha256.hex(key.group(1)));
    }

    private Imported run(Mode mode, Scope scope, List<String> lines) {
        return new ConsumerImport(store, mode, scope, ForkJoinPool.commonPool())
                .run(
                        Source.single(ByteString.fromString(json(String.join("\n", lines)))),
                        ConfigReader.read("weir: 1", "test.yaml").orThrow(),
                        SYSTEM);
    }

    private Imported merge(String... lines) {
        return run(Mode.MERGE, Scope.WHOLE, List.of(lines));
    }

    private void given(String... lines) {
        assertThat(run(Mode.REPLACE, Scope.WHOLE, List.of(lines)).errors()).isEmpty();
    }

    private void assertStored(String name, String fields) {
        assertThat(new String(log.stored.json(name), StandardCharsets.UTF_8))
                .isEqualTo(json("{'name':'" + name + "'" + (fields.isEmpty() ? "" : ",") + fields + "}"));
    }

    private Optional<Consumer> owner(String key) {
        return log.stored.find(new UniqueValue(UniqueValue.Kind.API_KEY, Sha256.hex(key)));
    }

    private String ownerName(String key) {
        return owner(key).map(Consumer::name).orElse("");
    }

    private static String withKey(String name, String key) {
        return "{'name':'" + name + "','api-keys':[{'sha256':'#" + key + "'}]}";
    }

    private static String[] many(IntFunction<String> line) {
        return IntStream.range(0, MANY).mapToObj(line).toArray(String[]::new);
    }

    @Test
    void aKeyKeepsTheFieldsThatItsLineDoesNotState() {
        given("{'name':'a','api-keys':[{'sha256':'#k'," + TERMS + "},{'sha256':'#old'}]}");
        String key = log.stored.find("a").orElseThrow().key();

        merge("{'name':'a','plan':'gold','api-keys':[{'sha256':'#k'},{'sha256':'#new'}]}");
        assertStored("a", "'plan':'gold','api-keys':[{'sha256':'#k'," + TERMS + "},{'sha256':'#new'}]");

        merge("{'name':'a','plan':null,'api-keys':[{'sha256':'#k','not-before':null,'expires':null,'scopes':['w']}]}");
        assertStored("a", "'api-keys':[{'sha256':'#k','name':'ci','scopes':['w']}]");

        given(withKey("a", "k"));
        assertStored("a", "'api-keys':[{'sha256':'#k'}]");
        assertThat(log.stored.find("a").orElseThrow().key()).isEqualTo(key);
    }

    @Test
    void signatureKeysAndLoginsKeepTheirFieldsToo() {
        String key = "'id':'s','algorithm':'ed25519','public-key':'-----BEGIN PUBLIC KEY-----";
        given("{'name':'a','basic':{'username':'u','password':'" + PASSWORD + "'},'signature-keys':[{" + key
                + " A','expires':'2021-01-01T00:00:00Z'}]}");

        assertThat(merge("{'name':'a','basic':{'username':'v'},'signature-keys':[{" + key + " A'},{" + key + " B'}]}")
                        .errors())
                .isEmpty();

        assertStored(
                "a",
                "'basic':{'username':'v','password':'" + PASSWORD + "'},'signature-keys':[{" + key
                        + " A','expires':'2021-01-01T00:00:00Z'},{" + key + " B'}]");
    }

    @Test
    void aCellKeepsTheTypeOfItsMetadata() {
        given("{'name':'a','metadata':{'seats':5,'trial':false,'zip':'1','size':1,'kept':[1]}}");

        run(
                Mode.MERGE_TEXT,
                Scope.WHOLE,
                List.of("{'name':'a','metadata':{'seats':'7','trial':'TRUE','zip':'2','size':'big'}}"));
        assertStored("a", "'metadata':{'seats':7,'trial':true,'zip':'2','size':'big','kept':[1]}");

        merge("{'name':'a','metadata':{'seats':'7','trial':null,'zip':null,'size':null,'kept':null}}");
        assertStored("a", "'metadata':{'seats':'7'}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKeyMovesWithItsFieldsInEitherOrder(boolean takerFirst) {
        given("{'name':'zeta','api-keys':[{'sha256':'#k'," + TERMS + "}]}");
        String taker = withKey("acme", "k");
        String giver = "{'name':'zeta','api-keys':null}";

        Imported report = takerFirst ? merge(taker, giver) : merge(giver, taker);

        assertThat(List.of(report.created(), report.updated(), report.rejected()))
                .containsExactly(1L, 1L, 0L);
        assertThat(ownerName("k")).isEqualTo("acme");
        assertStored("acme", "'api-keys':[{'sha256':'#k'," + TERMS + "}]");
        assertStored("zeta", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'api-keys':[{'sha256':'#%s'}]",
                "'external-id':'%s'",
                "'basic':{'username':'%s','password':'" + PASSWORD + "'}",
                "'jwt':[{'issuer':'i','subject':'%s'}]",
                "'certificates':['CN=%s']",
                "'signature-keys':[{'id':'%s','algorithm':'ed25519','public-key':'-----BEGIN PUBLIC KEY-----'}]"
            })
    void eachUniqueValueCanBeSwappedAndIsNotLostWithARejectedLine(String field) {
        String line = "{'name':'%s'," + field + "%s}";
        given(line.formatted("a", "one", ""), line.formatted("b", "two", ""));

        given(line.formatted("a", "two", ""), line.formatted("b", "one", ""));
        Imported rejected = run(
                Mode.REPLACE, Scope.WHOLE, List.of("{'name':'a'}", line.formatted("c", "two", ",'disabled':'maybe'")));

        assertThat(rejected.errors()).extracting(RejectedLine::line).containsExactly(1L, 2L);
        assertThat(rejected.errors().getFirst().cause()).contains("which is in a rejected line of \"c\"");
        assertStored("a", field.formatted("two"));
        assertStored("b", field.formatted("one"));
        for (String name : List.of("a", "b")) {
            assertThat(UniqueValue.of(log.stored.find(name).orElseThrow()))
                    .allMatch(
                            value -> log.stored.find(value).orElseThrow().name().equals(name));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'name':'acme','api-keys':[{'sha256':'#k'}]",
                "{'name':'third','disabled':'maybe','api-keys':[{'sha256':'#k'}]}",
                "{'name':'third','api-keys':[{'hash':'#k'}]}",
                "{'name':'acme','api_keys':[{'sha256':'#k'}]}",
                "{'name':'acme','api-keys':[{'sha256':'#k'},{'sha256':'#kept'}]}",
                "{'name':'acme','api-keys':[{'sha256':'#k'}]}\n{'name':'beta','api-keys':[{'sha256':'#k'}]}"
            })
    void aKeyStaysIfItCannotReachItsNewConsumer(String taker) {
        given(withKey("zeta", "k"), withKey("keeper", "kept"), withKey("other", "o"), withKey("third", "t"));

        Imported report = merge(withKey("zeta", "z"), taker, withKey("other", "p"));

        assertThat(report.rejected()).isEqualTo(1 + taker.lines().count());
        assertThat(List.of(ownerName("k"), ownerName("z"), ownerName("o"), ownerName("p")))
                .containsExactly("zeta", "", "", "other");
    }

    @Test
    void theLinesOfOneNameKeepTheirOrder() {
        given(withKey("a", "k"));

        Imported report =
                merge("{'name':'a','plan':'one','api-keys':null}", "{'name':'a','plan':'two'}", "{'name':'a'}");

        assertThat(List.of(report.updated(), report.unchanged())).containsExactly(2L, 1L);
        assertStored("a", "'plan':'two'");
    }

    @Test
    void aFileInSeveralRequestsIsJudgedWithTheLast() {
        given(withKey("zeta", "k"));
        String giver = "{'name':'zeta','api-keys':null}";

        Imported first = run(Mode.MERGE, Scope.MORE, List.of("{'name':'new'}", giver));
        Imported last = run(Mode.MERGE, Scope.LAST, List.of("{'rejected':" + withKey("acme", "k") + "}", giver));

        assertThat(first.created()).isEqualTo(1);
        assertThat(first.deferred()).containsExactly(2L);
        assertThat(last.errors()).extracting(RejectedLine::line).containsExactly(2L);
        assertThat(ownerName("k")).isEqualTo("zeta");
    }

    /** The keys form one cycle, and the external ids others. */
    @Test
    void whileAllValuesMoveEachKeyHasAConsumerAndItsFields() {
        given(many(i -> "{'name':'c%d','external-id':'%1$d','api-keys':[{'sha256':'#%1$d',%s}]}".formatted(i, TERMS)));
        List<Integer> ids = new ArrayList<>(IntStream.range(0, MANY).boxed().toList());
        Collections.shuffle(ids, new Random(1));
        List<Long> intact = new CopyOnWriteArrayList<>();
        store.observedBy((command, edits) -> {
            if (!edits.isEmpty()) {
                intact.add(expiringKeys());
            }
            return command;
        });

        Imported report = merge(many(i -> "{'name':'c%d','external-id':'%d','api-keys':[{'sha256':'#%d'}]}"
                .formatted(i, ids.get(i), (i + 1) % MANY)));

        assertThat(report.errors()).isEmpty();
        assertThat(intact).hasSize(3).containsOnly((long) MANY);
        for (int i = 0; i < MANY; i++) {
            String key = Integer.toString((i + 1) % MANY);
            assertStored(
                    "c" + i, "'external-id':'%d','api-keys':[{'sha256':'#%s',%s}]".formatted(ids.get(i), key, TERMS));
            assertThat(ownerName(key)).isEqualTo("c" + i);
            assertThat(log.stored.find(new UniqueValue(UniqueValue.Kind.EXTERNAL_ID, "" + ids.get(i))))
                    .map(Consumer::name)
                    .contains("c" + i);
        }
    }

    private long expiringKeys() {
        return IntStream.range(0, MANY)
                .filter(i -> owner("" + i).stream()
                        .flatMap(owner -> owner.apiKeys().stream())
                        .anyMatch(key -> key.sha256().equals(Sha256.hex("" + i))
                                && key.expires().isPresent()))
                .count();
    }

    @Test
    void aLongChainWithOneFaultChangesNothing() {
        given(many(i -> withKey("c" + i, "" + i)));
        given(withKey("keeper", "" + MANY));

        Imported report = merge(many(i -> withKey("c" + i, "" + (i + 1))));

        assertThat(report.rejected()).isEqualTo(MANY);
        assertThat(report.errors().getFirst().cause())
                .contains("the line of \"c" + (MANY - 1) + "\", which is rejected");
        assertThat(report.errors().get(MANY - 1).cause()).contains("\"keeper\" has the API key");
        assertThat(IntStream.range(0, MANY)).allMatch(i -> ownerName("" + i).equals("c" + i));
    }
}
