package io.weir.node.portal;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.adapt.JsonBody;
import io.weir.node.testkit.Chromium;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A company's way from the public page to the bill, in a browser and through an edge node. The API has another host than the portal. */
@Tag("process")
@NeedsFeature(PORTAL)
class PortalEndToEndTest {
    private static final int CORE = 0;
    private static final int EDGE = 1;
    private static final String DOCUMENT = """
            weir: 1
            defaults: { currency: EUR }
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: backend, endpoints: ["@BACKEND@"] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: pages, cors: { origins: "*", methods: "*", headers: "*" } }
              - { name: heavy, rate-limit: { key: consumer, rate: 100/s, cost: 3 } }
              - { name: trial, rate-limit: { key: consumer, rate: 100/s, cost: 7, mode: shadow } }
              - { name: guard, rate-limit: { key: address, rate: 100/s, cost: 9 } }
              - name: login
                authenticate:
                  any-of:
                    - oidc: { issuer: "@ISSUER@", client-id: "weir & co", client-secret: "file:@CLIENT_SECRET@", claims: [email, email_verified, name] }
                    - anonymous: {}
              - name: described
                validate:
                  openapi:
                    openapi: 3.0.3
                    info:
                      title: "<b>Orders</b>"
                      version: "1"
                      description: "Orders are **final**. <script>top.ran = true</script><a href='javascript:top.ran = true' onclick='top.ran = true'>Terms</a>"
                    paths:
                      /orders:
                        get:
                          summary: List orders
                          responses: { "200": { description: ok, content: { application/json: { schema: { $ref: "#/components/schemas/s0" } } } } }
                    components: { schemas: { @SCHEMAS@ } }
            routes:
              - { name: orders, match: { hosts: [api.test], path: /orders }, policies: [keys, pages, described], to: backend }
              - { name: stock, match: { path: /stock }, policies: [keys, heavy, trial, guard], to: backend }
              - { name: portal, match: { path: /** }, policies: [login], portal: { name: "<i>Acme</i>", plans: [free, gold] } }
            plans:
              - { name: free, routes: [orders, stock], quota: { requests: 2, per: year } }
              - { name: gold, routes: [orders, stock], price: { fixed: 49, included: 1000, unit: 0.002 }, approval: true }
            """;

    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("ok");
    private String key = "";
    private String customer = "";

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private Chromium browser;

    @Test
    void aVisitorBecomesAPayingCompany() throws IOException {
        nextLogin("max");
        String document = DOCUMENT.replace("@BACKEND@", backend.address())
                .replace("@ISSUER@", issuer.issuer())
                .replace("@SCHEMAS@", entangledSchemas())
                .replace(
                        "@CLIENT_SECRET@",
                        Files.writeString(folder.resolve("client-secret"), TestIssuer.SECRET)
                                .toString());
        try (issuer;
                backend;
                EmbeddedCluster nodes =
                        EmbeddedCluster.start(folder.resolve("cluster"), 2, document, EDGE + ":weir.node.role=edge");
                Chromium chromium = new Chromium(
                        folder,
                        List.of(
                                "--disable-quic",
                                "--window-size=1400,1000",
                                "--host-resolver-rules=MAP api.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))) {
            cluster = nodes;
            browser = chromium;
            readThePublicPages();
            signUp();
            sendRequestsFromTheReference();
            inviteAColleague();
            removeTheColleague();
            upgrade();
            // Scalar tests whether it may compile code, and does without.
            assertThat(browser.consoleErrors())
                    .allMatch(line -> line.matches("(?s).*(favicon|'TrustedScript'|Function constructor).*"));
            readTheOperatorsRecords();
            readTheBillInTheNextMonth();
            deleteTheCustomer();
        }
    }

    private void readThePublicPages() throws IOException {
        browser.open(URI.create(url(EDGE, "/")));
        browser.awaitText("<i>Acme</i>", "Log in", "49.00 EUR per month", "plus 0.002 EUR per unit above 1,000");
        assertThat(browser.accessibilityViolations()).isEmpty();
        browser.click("//a[.='API']");
        browser.inFrame(() -> {
            browser.awaitText("<b>Orders</b>", "Orders are final.", "List orders", "teapot", "Python");
            assertThat(browser.run("return document.querySelector('#reference').innerHTML")
                            .asString())
                    .contains("Terms")
                    .doesNotContain("top.ran");
        });
    }

    private void signUp() {
        for (int node : List.of(CORE, EDGE)) {
            Await.until(
                    () -> "the node knows the provider",
                    () -> new TestBrowser().step(url(node, "/.weir/oidc/login")).statusCode() == 302);
        }
        browser.click("//a[.='Plans']");
        browser.click("//a[.='Sign up']");
        press("Choose free", "Confirm");
        browser.awaitText("2 of 2 requests left");
        customer =
                browser.run("return document.querySelector('code').textContent").asString();
        press("New key", "Make key");
        key = shownOnce("Your new key\n");
    }

    private void sendRequestsFromTheReference() throws IOException {
        browser.run("document.cookie = 'other=1'");
        for (int api = 0; api < 2; api++) {
            browser.run("location.hash = 'api/free/" + api + "'");
            browser.awaitText("Requests use your new key");
            browser.inFrame(() -> {
                browser.click("//button[contains(., 'Test Request')]");
                browser.click("//button[contains(., 'Send Request')]");
                browser.awaitText("200 OK");
            });
            browser.click("//a[.='Overview']");
            browser.awaitText("Your plan: free");
        }
        assertThat(backend.requests())
                .hasSize(2)
                .allMatch(request -> request.field("Cookie").isEmpty());
        assertThat(browser.run(
                                "return JSON.stringify([localStorage, sessionStorage, document.cookie, document.body.innerHTML])")
                        .asString())
                .doesNotContain(key);
        assertThat(request(EDGE)).isEqualTo(429);

        weir("consumer usage"); // makes the nodes write their counts
        press("Refresh");
        browser.awaitText("Quota used up", "As a table");
        assertThat(browser.run("return document.querySelectorAll('canvas').length")
                        .asInt())
                .isOne();
        assertThat(browser.accessibilityViolations()).isEmpty();
    }

    private void inviteAColleague() {
        browser.click("//a[.='Team']");
        press("Invite");
        browser.type("//input[@name='email']", "eva@example.com" + Chromium.ENTER);
        String link = shownOnce("Send this link");
        logOut();
        nextLogin("eva");
        browser.open(URI.create(link));
        browser.click("//a[.='Log in to join']");
        browser.awaitText("Join the account of <u>max</u>");
        press("Join");
        browser.awaitText("eva@example.com", customer, "Quota used up");

        String id = JsonBody.constant(cluster.get(CORE, "/v1/sign-ups/" + customer + "/members"))
                .at("/members/1/id")
                .asString();
        assertThat(weir("sign-up members " + customer)).containsPattern(id + " +member");
        assertThat(weir("sign-up promote " + customer + " " + id)).containsPattern(id + " +owner");
    }

    private void removeTheColleague() throws IOException {
        TestBrowser eva = new TestBrowser();
        eva.visit(url(CORE, "/.weir/oidc/login"));
        assertThat(eva.script(url(CORE, "/api/account")).body()).contains(customer);
        logOut();
        nextLogin("max");
        browser.click("//a[.='Log in']");
        browser.click("//a[.='Team']");
        browser.awaitText("<u>eva</u>");
        assertThat(browser.accessibilityViolations()).isEmpty();
        press("Remove", "Remove colleague");
        browser.awaitText("Rotate the keys?");
        for (int node : List.of(CORE, EDGE)) {
            assertThat(eva.script(url(node, "/api/account")).body())
                    .contains("eva@example.com")
                    .doesNotContain(customer);
        }
        browser.click("//option[.='Not at all']");
        press("Rotate all keys");
        String rotated = shownOnce("Your new key\n");
        assertThat(List.of(request(CORE), request(EDGE))).containsOnly(401);
        key = rotated;
    }

    private void upgrade() {
        browser.open(URI.create(url(EDGE, "/#plans")));
        press("Request gold", "Send request");
        browser.awaitText("waits for approval");
        assertThat(weir("sign-up list")).contains(customer, "<u>max</u>", "max@example.com");
        seeTheCustomerInTheDashboard();
        weir("sign-up approve " + customer + " gold");
        browser.open(URI.create(url(EDGE, "/#plans")));
        assertThat(request(EDGE)).isEqualTo(200);
        browser.click("//a[.='Overview']");
        browser.awaitText("Your plan: gold");
        browser.click("//a[.='Bills']");
        browser.awaitText("Spending by month", "This month is not over", "gold", " EUR");
    }

    private void seeTheCustomerInTheDashboard() {
        browser.open(cluster.admin(CORE, "/ui/"));
        browser.type("//input[@name='token']", cluster.token() + Chromium.ENTER);
        browser.awaitText("1 waiting", "<u>max</u>");
        assertThat(browser.text()).doesNotContain(customer);
        browser.click("//nav//a[.='Consumers']");
        browser.awaitText("Stored consumers", customer);
    }

    private void readTheOperatorsRecords() {
        assertThat(cluster.get(CORE, "/v1/audit"))
                .contains(
                        "\"customer\"",
                        "plan free chosen",
                        "joined by invitation",
                        "all keys rotated",
                        "plan gold requested")
                .doesNotContain(key);
        assertThat(weir("consumer usage")).contains("\n" + customer + ",").doesNotContain("\nmax,", "\neva,");
    }

    private void readTheBillInTheNextMonth() throws IOException {
        cluster.send(
                EDGE,
                "PATCH",
                "/v1/consumers/" + customer,
                "application/merge-patch+json",
                "{\"external-id\":\"cus_7\"}");
        YearMonth month = YearMonth.now(ZoneOffset.UTC);
        cluster.clock.setTo(month.plusMonths(1).atDay(1).atTime(0, 2).toInstant(ZoneOffset.UTC));
        Await.until(
                () -> "the month is closed",
                () -> cluster.send(EDGE, "GET", "/v1/bills", "")
                        .body()
                        .matches(".*\"month\":\"" + month + "\".*\"open\":\\[\"" + month.plusMonths(1) + ".*"));

        // The real month may have ended during the test.
        List<JsonNode> lines = new ArrayList<>();
        JsonBody.constant(cluster.get(EDGE, "/v1/bills"))
                .findValuesAsString("month")
                .forEach(closed -> JsonBody.constant(weir("bill " + closed + " -o json"))
                        .path("lines")
                        .forEach(lines::add));
        assertThat(lines.stream()
                        .collect(Collectors.toMap(
                                line -> line.path("plan").asString(),
                                line -> line.path("units").asInt(),
                                Integer::sum)))
                .isEqualTo(Map.of("free", 1 + 3, "gold", 3));
        assertThat(backend.requests()).hasSize(3);
        int days = lines.getLast().path("days").asInt();
        String fee = String.format(Locale.ROOT, "%.2f", 49.0 * days / month.lengthOfMonth());
        assertThat(days).isPositive();
        assertThat(weir("bill last -o csv"))
                .contains(customer + ",\"<u>max</u>\",\"max@example.com\",cus_7,gold,," + days, fee + ",EUR");

        browser.open(cluster.admin(EDGE, "/ui/#/bills?month=" + month));
        browser.type("//input[@name='token']", cluster.token() + Chromium.ENTER);
        browser.awaitText("Closed", fee + " EUR", "<u>max</u>", "max@example.com", "cus_7");
        assertThat(browser.accessibilityViolations()).isEmpty();
        browser.click("//select[@name='Month']/option[1]");
        browser.awaitText("If all customers keep their plans", "49.00 EUR");
    }

    private void deleteTheCustomer() {
        weir("delete consumer " + customer + " --yes");
        cluster.send(CORE, "PUT", "/v1/consumers/" + customer, "application/json", "{}");
        assertThat(cluster.get(CORE, "/v1/sign-ups/" + customer + "/members"))
                .as("its team goes with it")
                .contains("\"members\":[]");
    }

    /** Each refers to all, so a page that follows every path through them never appears. */
    private static String entangledSchemas() {
        List<String> names = IntStream.range(0, 14).mapToObj(i -> "s" + i).toList();
        String references = names.stream()
                .map(name -> name + ": { $ref: '#/components/schemas/" + name + "' }")
                .collect(Collectors.joining(", "));
        return names.stream()
                .map(name -> name + ": { type: object, properties: { item: { example: teapot }, " + references + " } }")
                .collect(Collectors.joining(", "));
    }

    private void nextLogin(String user) {
        issuer.logins().user(user);
        issuer.logins().profile(Map.of("name", "<u>" + user + "</u>", "email_verified", true));
    }

    private void logOut() {
        browser.click("//a[.='Log out']");
        browser.awaitText("Log in");
    }

    private void press(String... buttons) {
        Stream.of(buttons).forEach(label -> browser.click("//button[.='" + label + "']"));
    }

    /** Takes the secret from a dialog, and closes that. */
    private String shownOnce(String title) {
        browser.awaitText(title);
        String secret = browser.run("return document.querySelector('dialog pre').textContent")
                .asString();
        // The example of a key arrives later, and would move the button away from under the pointer.
        browser.type("//button[.='Done']", Chromium.ENTER);
        return secret;
    }

    private String url(int node, String path) {
        return "http://127.0.0.1:" + cluster.dataPort(node) + path;
    }

    private int request(int node) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get("/stock", "X-Key: " + key + "\r\n").status();
        }
    }

    private String weir(String line) {
        return TestCli.run(cluster, folder, folder.resolve("cluster/admin-token"), 0, line);
    }
}
