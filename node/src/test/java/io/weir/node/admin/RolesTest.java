package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.Configuration;
import io.weir.node.health.FakeHealth;
import io.weir.node.testkit.NeedsFeature.Feature;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may ask for what. */
@Tag("wire")
class RolesTest {
    /** Nobody, or the least role that is let in. */
    private static final String[] OF_ALL_FEATURES = {
        "GET /health/live: anybody",
        "GET /health/ready: anybody",
        "GET /v1/openapi.json: anybody",
        "GET /metrics: viewer",
        "GET /v1/cluster: viewer",
        "GET /v1/status: viewer",
        "GET /v1/diagnostics: viewer",
        "POST /v1/verifications: operator",
        "GET /v1/verifications/{id}: viewer",
        "GET /v1/events: viewer",
        "GET /v1/whoami: viewer",
        "DELETE /v1/cluster/cut-off/{name}: operator",
        "PUT /v1/cluster/authority: admin",
        "POST /v1/cluster/authority/rotation: admin",
        "POST /v1/cluster/authority/rotation/step: admin",
        "GET /v1/invitations: viewer",
        "POST /v1/invitations: admin",
        "DELETE /v1/invitations/{id}: admin",
        "GET /v1/nodes/self: viewer",
        "POST /v1/nodes/self/isolation: admin",
        "GET /v1/cluster/load: viewer",
        "GET /v1/config: viewer",
        "PUT /v1/config: admin",
        "GET /v1/config/schema: viewer",
        "GET /v1/config/revisions: viewer",
        "GET /v1/config/revisions/{id}: viewer",
        "POST /v1/config/reload: admin",
        "GET /v1/waf/tuning: viewer",
        "PUT /v1/config/sources/{name}: admin",
        "GET /v1/config/files: viewer",
        "POST /v1/files/references: admin",
        "POST /v1/files/missing: admin",
        "PUT /v1/files/{sha256}: admin",
        "GET /v1/files/{sha256}: admin",
        "GET /v1/secrets: viewer",
        "PUT /v1/secrets/{name}: admin",
        "DELETE /v1/secrets/{name}: admin",
        "GET /v1/config/parts: viewer",
        "PATCH /v1/config/parts: admin",
        "GET /v1/config/parts/{name}: viewer",
        "PUT /v1/config/parts/{name}: admin",
        "DELETE /v1/config/parts/{name}: admin",
        "GET /v1/config/revisions/{id}/diff: viewer",
        "POST /v1/config/revisions/{id}/restore: admin",
        "GET /v1/config/confirm: viewer",
        "POST /v1/config/confirm: admin",
        "DELETE /v1/config/confirm: admin",
        "GET /v1/config/{section}: viewer",
        "GET /v1/config/{section}/{name}: viewer",
        "PUT /v1/config/{section}/{name}: admin",
        "PATCH /v1/config/{section}/{name}: admin",
        "DELETE /v1/config/{section}/{name}: admin",
        "GET /v1/config/upstreams/{name}/endpoints/{endpoint}: viewer",
        "PUT /v1/config/upstreams/{name}/endpoints/{endpoint}: admin",
        "PATCH /v1/config/upstreams/{name}/endpoints/{endpoint}: admin",
        "DELETE /v1/config/upstreams/{name}/endpoints/{endpoint}: admin",
        "GET /v1/routes: viewer",
        "GET /v1/access: viewer",
        "GET /v1/apis/{api}/versions: viewer",
        "GET /v1/consumers: viewer",
        "POST /v1/consumers: consumers",
        "GET /v1/consumers/{name}: viewer",
        "PUT /v1/consumers/{name}: consumers",
        "PATCH /v1/consumers/{name}: consumers",
        "DELETE /v1/consumers/{name}: consumers",
        "GET /v1/consumers/{name}/keys: viewer",
        "POST /v1/consumers/{name}/keys: consumers",
        "DELETE /v1/consumers/{name}/keys/{key}: consumers",
        "GET /v1/sign-ups: viewer",
        "POST /v1/sign-ups/{name}/approve: consumers",
        "POST /v1/sign-ups/{name}/reject: consumers",
        "GET /v1/sign-ups/{name}/members: viewer",
        "POST /v1/sign-ups/{name}/members/{id}/promote: consumers",
        "POST /v1/config/move-consumers: admin",
        "POST /v1/config/revisions/{id}/revert: admin",
        "GET /v1/upstreams: viewer",
        "POST /v1/upstreams/{upstream}/endpoints/{endpoint}/drain: operator",
        "POST /v1/upstreams/{upstream}/endpoints/{endpoint}/undrain: operator",
        "GET /v1/rollouts: viewer",
        "POST /v1/rollouts/{route}: admin",
        "DELETE /v1/rollouts/{route}: operator",
        "GET /v1/registrations: viewer",
        "PUT /v1/upstreams/{upstream}/registrations/{address}: admin",
        "DELETE /v1/upstreams/{upstream}/registrations/{address}: admin",
        "POST /v1/explain: viewer",
        "POST /v1/what-if: admin",
        "GET /v1/concurrency: viewer",
        "POST /v1/upstreams/{upstream}/hold: operator",
        "POST /v1/upstreams/{upstream}/release: operator",
        "GET /v1/bans: viewer",
        "POST /v1/bans: operator",
        "DELETE /v1/bans: operator",
        "GET /v1/maintenance: viewer",
        "POST /v1/maintenance/{policy}/on: operator",
        "POST /v1/maintenance/{policy}/off: operator",
        "DELETE /v1/maintenance/{policy}: operator",
        "GET /v1/usage: viewer",
        "GET /v1/usage/live: viewer",
        "GET /v1/usage/consumers: viewer",
        "GET /v1/spend: viewer",
        "GET /v1/budgets: viewer",
        "POST /v1/budgets/{policy}/top-ups: operator",
        "GET /v1/bills: viewer",
        "GET /v1/bills/{month}: viewer",
        "GET /v1/consumer-events: viewer",
        "GET /v1/webhooks: viewer",
        "GET /v1/backups: viewer",
        "GET /v1/webhooks/{name}/deliveries: viewer",
        "POST /v1/webhooks/{name}/deliveries/{cursor}: operator",
        "POST /v1/webhooks/{name}/resume: operator",
        "GET /v1/login: anybody",
        "POST /v1/login: anybody",
        "POST /v1/login/session: anybody",
        "DELETE /v1/login/session: viewer",
        "GET /v1/signing-keys: viewer",
        "POST /v1/consumers-from-csv: consumers",
        "GET /v1/limits: viewer",
        "GET /v1/limits/consumers: viewer",
        "DELETE /v1/limits: operator",
        "GET /v1/sessions: viewer",
        "POST /v1/sessions/find: viewer",
        "POST /v1/sessions/end: operator",
        "POST /v1/sessions/move: operator",
        "GET /v1/errors: viewer",
        "GET /v1/errors/{id}: viewer",
        "POST /v1/errors/{id}/resolve: operator",
        "POST /v1/errors/{id}/reopen: operator",
        "POST /v1/errors/{id}/mute: operator",
        "POST /v1/errors/{id}/comments: operator",
        "GET /v1/alerts: viewer",
        "POST /v1/alerts/{name}/test: operator",
        "GET /v1/logs: viewer",
        "GET /v1/revocations: viewer",
        "POST /v1/revocations: operator",
        "DELETE /v1/revocations/{id}: operator",
        "GET /v1/cache: viewer",
        "GET /v1/cache/lookup: viewer",
        "DELETE /v1/cache: operator",
        "GET /v1/tokens: admin",
        "POST /v1/tokens: admin",
        "DELETE /v1/tokens/{id}: admin",
        "GET /v1/audit: viewer",
        "POST /v1/backup: admin",
        "POST /v1/restore: admin",
        "POST /v1/restore/rows: admin",
        "POST /v1/restore/usage: admin",
        "GET /v1/certificates: viewer",
        "GET /v1/certificates/{name}: viewer",
        "PUT /v1/certificates/{name}: admin",
        "DELETE /v1/certificates/{name}: admin",
        "POST /v1/certificates/{name}/order: admin",
    };

    private static final List<String> TABLE = Stream.of(OF_ALL_FEATURES)
            .filter(row -> !Feature.isLeftOut(row.substring(row.indexOf('/'))))
            .toList();

    private static final List<AdminRole> READERS = List.of(AdminRole.VIEWER, AdminRole.OPERATOR, AdminRole.ADMIN);

    private final FakeNode node = new FakeNode();
    private AdminClient admin;

    @BeforeEach
    void start() {
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void theTableNamesEveryResourceAndNothingElse() {
        Set<String> table = new TreeSet<>(TABLE);
        Set<String> real = admin.resources().all().stream()
                .map(resource -> resource.method() + " " + resource.path() + ": "
                        + resource.role().map(AdminRole::word).orElse("anybody"))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(real).isEqualTo(table);
    }

    @Test
    void aRoleMayDoWhatIsItsOwnAndNoMore() throws Exception {
        for (AdminRole role : AdminRole.values()) {
            String secret = node.tokens.secretOf("a-" + role.word(), role);
            for (String row : TABLE) {
                String[] parts = row.split(": | ");
                AdminRole needed = AdminRole.of(parts[2]).orElse(AdminRole.VIEWER);
                HttpResponse<String> response = ask(parts[0], parts[1], secret);
                boolean previews = role == AdminRole.PREVIEW && parts[1].matches("/v1/(files/.*|what-if)");
                if (role == AdminRole.CONSUMERS
                        ? isForTheConsumerRole(parts[1], parts[2])
                        : role.includes(needed) || previews) {
                    assertThat(response.statusCode()).as(role + " " + row).isNotIn(401, 403);
                } else {
                    assertThat(response.statusCode()).as(role + " " + row).isEqualTo(403);
                    assertThat(AdminClient.json(response).path("type").asString())
                            .isEqualTo("urn:weir:problem:role-needed");
                    assertThat(AdminClient.json(response).path("expected").asString())
                            .contains(needed.word());
                }
            }
        }
        assertThat(node.get(FakeHealth.class).drained).as("the operator may").isEmpty();
    }

    @Test
    void aPreviewMakesDryRunsOnlyOfWholeTexts() throws Exception {
        String secret = node.tokens.secretOf("pull-request", AdminRole.PREVIEW);
        List<String> allowed = new ArrayList<>();
        for (String row : TABLE) {
            String[] parts = row.split(": | ");
            if (parts[2].matches("admin|operator|consumers") && !parts[1].matches("/v1/(files/.*|what-if)")) {
                assertThat(ask(parts[0], parts[1] + "?dry-run=false&dry-run=true", secret)
                                .statusCode())
                        .as(row)
                        .isEqualTo(403);
                if (ask(parts[0], parts[1] + "?dry-run=true", secret).statusCode() != 403) {
                    allowed.add(parts[0] + " " + parts[1]);
                }
            }
        }
        assertThat(allowed)
                .containsExactlyInAnyOrder(
                        "PUT /v1/config",
                        "PATCH /v1/config/parts",
                        "PUT /v1/config/parts/{name}",
                        "PUT /v1/config/sources/{name}");
    }

    private static boolean isForTheConsumerRole(String path, String needed) {
        return needed.equals("anybody")
                || path.matches("/v1/(consumers|consumer-events|sign-ups).*")
                || path.equals("/v1/whoami");
    }

    @Test
    void aTokenOfOnePartIsAViewerElsewhere() throws Exception {
        String secret = node.tokens
                .create("team", AdminRole.ADMIN, Optional.empty(), "test", "shop")
                .toCompletableFuture()
                .join()
                .secret();
        for (String row : TABLE) {
            String[] parts = row.split(": | ");
            if (!parts[1].startsWith("/v1/config/")
                    && !parts[1].equals("/v1/what-if")
                    && !parts[1].startsWith("/v1/files/")
                    && !parts[1].startsWith("/v1/rollouts/")) {
                assertThat(ask(parts[0], parts[1], secret).statusCode() == 403)
                        .as(row)
                        .isEqualTo(List.of("admin", "operator", "consumers").contains(parts[2]));
            }
        }
    }

    @Test
    void withoutATokenOnlyHealthAndTheDescriptionAreAnswered() throws Exception {
        for (String row : TABLE) {
            String[] parts = row.split(": | ");
            int status = ask(parts[0], parts[1], "").statusCode();
            int open = row.startsWith("POST /v1/login") ? 404 : 200; // this node has no login
            assertThat(status).as(row).isEqualTo(parts[2].equals("anybody") ? open : 401);
        }
    }

    @Test
    void whatWasRefusedForTheRoleChangedNothingAndIsNoted() throws Exception {
        String secret = node.tokens.secretOf("looker", AdminRole.VIEWER);
        ask("POST", "/v1/upstreams/orders/endpoints/127.0.0.1:9001/drain", secret);
        assertThat(node.get(FakeHealth.class).drained).isEmpty();
        assertThat(node.audit.events).singleElement().satisfies(event -> {
            assertThat(event.who()).isEqualTo("looker");
            assertThat(event.role()).isEqualTo("viewer");
            assertThat(event.outcome()).isEqualTo(403);
            assertThat(event.problem()).isEqualTo("role-needed");
            assertThat(event.address()).isEqualTo("127.0.0.1");
            assertThat(event.resource()).isEqualTo("/v1/upstreams/orders/endpoints/127.0.0.1:9001/drain");
        });
    }

    @Test
    void onlyWhoMayChangeThemSeesHashesOfPasswords() throws Exception {
        String hash = "$pbkdf2-sha256$i=4096$c2FsdHNhbHQ$ZiMD/VuDIBLM8rT9ZlFkcm8vO44PH2jtvpsH6s4pwvU";
        Configuration configuration =
                Configuration.of("weir: 1\nconsumers: [{name: acme, groups: [gold], basic: {username: bob, password: \""
                        + hash + "\"}}]");
        node.live = new ConfigService.Live(13, "", configuration);
        for (AdminRole role : READERS) {
            for (String form : List.of("application/yaml", "application/json")) {
                HttpResponse<String> response = admin.send(admin.anonymous("/v1/config")
                        .header("Accept", form)
                        .header("Authorization", "Bearer " + node.tokens.secretOf("b-" + role.word(), role)));
                String whole = response.body().replace(ConfigText.HIDDEN, hash);
                assertThat(response.body().contains(hash)).isEqualTo(role == AdminRole.ADMIN);
                assertThat(ConfigReader.read(whole, "x.yaml").orThrow()).isEqualTo(configuration.document());
            }
        }
    }

    @Test
    void onlyWhoMayChangeThemSeesComments() throws Exception {
        node.live = new ConfigService.Live(13, "", Configuration.of("weir: 1 # the key is k-123\n"));
        for (AdminRole role : READERS) {
            HttpResponse<String> response = admin.send(admin.anonymous("/v1/config")
                    .header("Authorization", "Bearer " + node.tokens.secretOf("c-" + role.word(), role)));
            assertThat(response.body()).startsWith("weir: 1");
            assertThat(response.body().contains("k-123")).isEqualTo(role == AdminRole.ADMIN);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "header:X-Session, sha256:8254c329a92850f6",
        "query:session, sha256:8254c329a92850f6",
        "consumer, k",
        "address, k",
    })
    void whatMakesSomebodyAClientIsToldToNobody(String key, String expected) throws Exception {
        Configuration configuration = Configuration.of(
                "weir: 1\nupstreams: [{name: orders, endpoints: ['127.0.0.1:9001'], sticky: {learned: '" + key
                        + "'}}]");
        node.live = new ConfigService.Live(13, "", configuration);
        HttpResponse<String> response = admin.get("/v1/sessions?upstream=orders");
        assertThat(AdminClient.json(response)
                        .path("sessions")
                        .get(0)
                        .path("key")
                        .asString())
                .isEqualTo(expected);
    }

    private HttpResponse<String> ask(String method, String path, String secret) throws Exception {
        var request = admin.anonymous(path.replaceAll("\\{\\w+}", "x")).method(method, BodyPublishers.noBody());
        if (!secret.isEmpty()) {
            request.header("Authorization", "Bearer " + secret);
        }
        return admin.send(request);
    }
}
