package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.weir.node.app.EmbeddedCommand;
import io.weir.node.testkit.Chromium;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An operator's visit to the dashboard of a real node, in Chromium. */
@Tag("process")
@Tag("slow")
final class DashboardEndToEndTest {
    private static final String HOSTILE = "<script>alert(1)</script>";
    /** {@code -Dweir.pictures} saves each page in {@code target/dashboard}. */
    private static final boolean PICTURES = Boolean.getBoolean("weir.pictures");

    private static final int OWN_SCRIPTS = 1;
    private static final String SELECT_ALL = "\uE009a\uE000";
    private static final String CONFIGURATION = """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
    upstreams:
      - name: orders
        endpoints: ["@STEADY@", "@DOOMED@"]
        health: { active: { path: /, interval: 500ms, timeout: 450ms, rise: 1, fall: 2 } }
      - { name: billing, endpoints: ["@BILLING@"], health: { passive: { consecutive-failures: 0 } } }
    policies:
      - { name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
      - { name: daily, rate-limit: { key: consumer, rate: 200/d, cost: 30, quota: { requests: 900, per: year }, plans: [{ name: tiny, quota: { requests: 30, per: year } }] } }
    apis:
      - name: shop
        path: /shop
        policies: [key]
        versioning: { by: path }
        versions: [{ name: v1, to: orders, deprecated: 2026-06-01, policies: [daily] }, { name: v2, to: orders }]
    routes: [{ name: invoices, match: { path: /invoices/** }, policies: [key], to: billing }]
    alerts: [{ name: invoices-failing, when: "errors(invoices) > 0", to: [] }]
    consumers:
    """;
    private static final List<String> CONSUMERS = Stream.concat(
                    Stream.of(HOSTILE), IntStream.range(1, 50).mapToObj(number -> "customer-" + number))
            .toList();

    private final TestBackend steady = TestBackend.saying("ok");
    private final TestBackend doomed = TestBackend.saying("ok");
    private final TestBackend billing = TestBackend.answering(
            request -> HOSTILE.equals(request.field("X-Consumer-Name").orElse(""))
                    ? "HTTP/1.1 500 Internal Server Error\r\nContent-Length: 0\r\n\r\n"
                    : TestBackend.ok("ok"));

    private final AtomicBoolean gone = new AtomicBoolean(true);
    private final TestBackend receiver = TestBackend.answering(
            _ -> gone.get() ? "HTTP/1.1 410 Gone\r\nContent-Length: 0\r\n\r\n" : TestBackend.ok("ok"));
    private final TestIssuer issuer = TestIssuer.start();

    @TempDir
    Path folder;

    private EmbeddedCluster cluster;
    private Chromium browser;
    private String group = "";
    private int inspected;
    private final List<AutoCloseable> running = new ArrayList<>(List.of(steady, doomed, billing, receiver, issuer));
    private final List<String> flaws = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        browser = new Chromium(folder);
        running.add(browser);
        Path secret = Files.writeString(folder.resolve("cluster-secret"), Sha256.hex("a secret"));
        cluster = EmbeddedCluster.start(
                folder,
                1,
                configuration(),
                "weir.cluster.secret-file=" + secret,
                "weir.admin.oidc.issuer=" + issuer.issuer(),
                "weir.admin.oidc.client-id=" + TestIssuer.CLIENT,
                "weir.admin.oidc.client-secret-file="
                        + Files.writeString(folder.resolve("client-secret"), TestIssuer.SECRET),
                "weir.admin.oidc.role-claim=roles",
                "weir.admin.oidc.operators=staff");
        running.add(cluster);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : running) {
            one.close();
        }
    }

    @Test
    void operatorFindsWhatIsWrong() throws Exception {
        signsInOnce();
        sendTraffic();
        assertAll(
                this::seesAnEndpointDie,
                this::followsAnAlertToItsRouteAndZooms,
                this::findsTheBackendThatFailsForOneCustomerInThreeClicks,
                this::commentsResolvesAndMutes,
                this::seesRejectionsApart,
                this::showsTheFiguresOfTheApi,
                this::breaksUsageDown,
                this::explainsARequest,
                this::findsWhereAPolicyIsUsed,
                this::drainsAndWeighs,
                this::createsAConsumer,
                this::editsAppliesAndRestores,
                this::rotatesAKeyAndChangesThePlan,
                this::revertsOneChange,
                this::uploadsACertificateAndFindsItAudited,
                this::watchesAndAbortsARollout,
                this::managesStoredConsumers,
                this::importsFindsEditsAndExports,
                this::sellsAPlan,
                this::resumesAReceiverAndSendsAgain,
                this::replacesSigningKeys,
                this::addsAndLiftsBans,
                this::findsMovesAndEndsASession,
                this::tunesTheFirewall,
                this::seesHowMuchOfABudgetIsUsed,
                this::exchangesBackupsWithTheCommandLine,
                this::listsManyRoutesAndEndpoints,
                this::viewerOnlyReadsUntilRevoked,
                this::logsInAtTheIssuer,
                this::noticesThatTheNodeIsGone,
                () -> assertThat(flaws).isEmpty());
    }

    private void signsInOnce() throws IOException {
        browser.open(cluster.admin(0, "/"));
        signIn("wrong");
        browser.awaitText("The token is not valid");
        assertThat(browser.consoleErrors()).singleElement().asString().contains("401");
        inspect("sign-in");
        browser.run("document.forms[0].reset()");
        signIn(cluster.token());
        browser.awaitText("Nothing is wrong", "No requests in this period");
        assertThat(browser.run("return location.href + document.cookie + JSON.stringify(localStorage)")
                        .asString())
                .doesNotContain(cluster.token());
    }

    private void seesAnEndpointDie() throws IOException {
        browser.reload();
        browser.awaitText("only for " + HOSTILE, "customer-");
        long start = System.nanoTime();
        doomed.close();
        browser.awaitText("orders: 1 of 2 endpoints down: ", "(" + doomed.address() + ")", "Upstream, since ");
        System.out.println("dead endpoint shown after " + (System.nanoTime() - start) / 1_000_000 + " ms");
        inspect("overview");
    }

    private void followsAnAlertToItsRouteAndZooms() throws IOException {
        browser.awaitText("invoices is failing: 1 error, limit 0");
        press("Alerts");
        browser.awaitText("Firing", "so far");
        inspect("alerts");
        press("invoices");
        browser.awaitText(
                "public", "key authenticate", "1 of 1 healthy", "to: billing", "r1", "Consumers with an API key");
        inspect("route");
        browser.drag("//div[@class='u-over']", 150);
        browser.click("//a[@title='End the zoom']");
        press("Overview");
    }

    private void findsTheBackendThatFailsForOneCustomerInThreeClicks() throws IOException {
        browser.click("//tr[td='" + HOSTILE + "']//a[contains(@class, 'bad')]");
        browser.awaitText("1 group", "invoices → " + billing.address(), "only " + HOSTILE);
        inspect("errors");
        browser.click("//tbody//a");
        browser.awaitText("Affected consumers", "100%");
        inspect("error");
        browser.click("//tbody//button");
        browser.awaitText("Request headers", "GET /invoices/%3Cscript%3E HTTP", "agent " + HOSTILE);
        assertThat(browser.text()).doesNotContain("key-of-");
        inspect("sample");
        browser.type("//button[.='Close']", Chromium.ESCAPE);
    }

    private void commentsResolvesAndMutes() {
        browser.type("//textarea", "<img src=x>");
        press("Add comment");
        browser.awaitText("admin commented", "<img src=x>");
        press("Resolve");
        browser.awaitText("Resolved");
        sendTraffic();
        browser.awaitText("Regressed", "Returned");
        press("Mute…");
        press("Mute");
        browser.awaitText("Muted until");
        group = browser.run("return location.hash").asString();
    }

    private void seesRejectionsApart() {
        press("Errors");
        browser.click("//option[.='Rejections (4xx)']");
        browser.click("//td[contains(., '400 · ')]/a");
        browser.awaitText("Samples");
        assertThat(browser.run("return document.scripts.length").asInt()).isEqualTo(OWN_SCRIPTS);
    }

    /** No requests are sent meanwhile, so every page has the same figures as the API. */
    private void showsTheFiguresOfTheApi() throws IOException {
        JsonNode route = api("/v1/usage?route=invoices").path("total");
        press("Routes");
        awaitCell("Routes", "invoices", "Requests", route.path("requests"));
        press("invoices");
        awaitTile("Requests", route.path("requests"));
        awaitTile("Errors (5xx)", route.path("errors"));
        press("billing");
        awaitTile("Requests", route.path("requests"));
        awaitCell("Endpoints", billing.address(), "Requests", route.path("requests"));
        awaitCell("Endpoints", billing.address(), "Errors", route.path("errors"));
        inspect("upstream");

        JsonNode consumer = api("/v1/usage?consumer=customer-10").path("total");
        assertThat(consumer.path("forwarded").asInt())
                .as("two requests in each of two rounds")
                .isEqualTo(4);
        press("Consumers");
        awaitCell("Consumers", "customer-10", "Requests", consumer.path("requests"));
        press("Monthly usage");
        awaitCell("Monthly usage", "customer-10", "Forwarded", consumer.path("forwarded"));
        press("customer-10");
        awaitTile("Requests", consumer.path("requests"));
        awaitCell("Monthly usage", "This month", "Forwarded", consumer.path("forwarded"));
        awaitCell("Monthly usage", "This month", "Units", consumer.path("cost"));
        JsonNode key = api("/v1/consumers/customer-10/keys").at("/keys/0");
        awaitCell("API keys", key.path("name").asString(), "Requests, 24 h", key.path("requests"));
        press("Recent requests");
        Await.until(
                browser::text,
                () -> browser.run("return document.querySelectorAll('tbody tr').length")
                                .asInt()
                        == consumer.path("requests").asInt());
        inspect("requests");
    }

    private JsonNode api(String path) throws IOException {
        return DataFormat.JSON.mapper().readTree(cluster.get(0, path));
    }

    private void awaitTile(String label, JsonNode expected) {
        awaitFigure("//div[span='" + label + "']/b", expected);
    }

    private void awaitCell(String table, String row, String column, JsonNode expected) {
        String within = "//div[@aria-label='" + table + "']";
        awaitFigure(
                within + "//tr[td[1]/descendant-or-self::*='" + row + "']/td[count(" + within + "//th[.='" + column
                        + "']/preceding-sibling::th) + 1]",
                expected);
    }

    /** The first word of the element is the figure. */
    private void awaitFigure(String xpath, JsonNode expected) {
        String read = "return document.evaluate(`" + xpath
                + "`, document, null, XPathResult.STRING_TYPE).stringValue.split(' ')[0]";
        assertThat(expected.asLong()).as(xpath).isPositive();
        Await.until(
                () -> expected + " at " + xpath + " in\n" + browser.text(),
                () -> browser.run(read).asString().equals(expected.asString()));
    }

    private void rotatesAKeyAndChangesThePlan() throws IOException {
        press("Consumers");
        press("customer-1");
        press("New key…");
        fill("name", "second" + Chromium.ENTER);
        String second = shownKey();
        assertThat(get("/shop/v2/", second).status()).isEqualTo(200);
        String old = "//div[@aria-label='API keys']//tbody/tr[1]";
        browser.click(old + "//button[.='Revoke…']");
        browser.awaitText("It was last used at");
        press("Revoke on all nodes");
        browser.awaitText("Revoked");
        assertThat(get("/shop/v2/", "key-of-customer-1").status()).isEqualTo(401);
        browser.click(old + "//button[.='Delete…']");
        press("Delete key");
        browser.awaitText("Removed");
        assertThat(api("/v1/config/consumers/customer-1").path("api-keys").findValuesAsString("sha256"))
                .containsExactly(Sha256.hex(second));
        press("Change plan…");
        fill("plan", "tinny" + Chromium.ENTER);
        browser.awaitText("Nothing was changed yet");
        fill("plan", SELECT_ALL + "tiny" + Chromium.ENTER);
        browser.awaitText("Plan tiny");
        assertThat(get("/shop/v1/", second).status()).isEqualTo(200);
        browser.reload();
        browser.awaitText("30 of 30", "Exhausted", "With an API key");
        inspect("consumer");
    }

    private String shownKey() {
        browser.awaitText("not shown again");
        String key = browser.run("return document.querySelector('dialog pre').innerText")
                .asString();
        press("Close");
        return key;
    }

    private void revertsOneChange() throws IOException {
        press("History");
        browser.click("//tr[td/a='Revision 2']//button[.='Revert…']");
        press("Apply on all nodes");
        browser.awaitText("Revision 12 is live");
        assertThat(cluster.get(0, "/v1/upstreams")).doesNotContain("\"weight\":77");
        assertThat(api("/v1/config/consumers/customer-1").path("plan").asString())
                .isEqualTo("tiny");
    }

    private void breaksUsageDown() throws IOException {
        press("Usage");
        browser.click("//input[@name='compare']");
        browser.awaitText("None in the period before", "Change");
        inspect("usage");
        browser.click("//option[.='Choose days…']");
        browser.awaitText("Requests per day");
        press("API");
        press("shop");
        press("shop v1");
        browser.reload();
        browser.awaitText("version: v1", "customer-10", HOSTILE);
        assertThat(browser.text()).doesNotContain("customer-11");
        press("Download CSV");
        Path csv = folder.resolve(
                "usage-shop-v1-by-consumer-" + LocalDate.now(ZoneOffset.UTC).minusDays(6) + ".csv");
        Await.until(() -> "the download", () -> csv.toFile().length() > 0);
        assertThat(Files.readAllLines(csv)).hasSize(6).anyMatch(line -> line.startsWith("customer-10,2,0,"));
    }

    private void explainsARequest() throws IOException {
        press("Routes");
        browser.awaitText("/invoices/**", "/shop/v2/**", "Deprecated", "100");
        inspect("routes");
        press("Explain a request");
        fill("consumer", HOSTILE);
        fill("url", "/invoices/7" + Chromium.ENTER);
        browser.awaitText("goes to " + billing.address(), "X-Consumer-Name: " + HOSTILE, "does not match /shop/v1/**");
        inspect("explain");
    }

    private void findsWhereAPolicyIsUsed() throws IOException {
        press("Policies");
        browser.awaitText("rate-limit", "shop/v1, shop/v2");
        inspect("policies");
        press("daily");
        browser.awaitText("Used by", "shop/v1", "rate: 200/d");
        assertThat(browser.text()).doesNotContain("shop/v2", "Not used");
        inspect("policy");
        press("Listeners");
        browser.awaitText("127.0.0.1:" + cluster.dataPort(0), "invoices");
        inspect("listeners");
        press("public");
        browser.awaitText("HTTP on 127.0.0.1:", "Serves", "shop/v2");
        browser.emulate(1360, 900, "light");
        assertThat(browser.run("const top = (part) => document.querySelector(part).getBoundingClientRect();"
                                + " return top('nav').bottom - top('footer').top")
                        .asInt())
                .as("the part of the menu that is hidden")
                .isNotPositive();
        inspect("listener");
    }

    private void drainsAndWeighs() throws IOException {
        press("Upstreams");
        String row = "//tr[contains(., '" + doomed.address() + "')]";
        browser.click(row + "//button[.='Weight…']");
        fill("weight", SELECT_ALL + "77" + Chromium.ENTER);
        browser.click(row + "[contains(., 'weight 77')]//button[.='Drain']");
        browser.awaitText("Undrain", "Down");
        inspect("upstreams");
        browser.click("//input[@name='down']");
        Await.until(browser::text, () -> !browser.text().contains("billing"));
        assertThat(cluster.get(0, "/v1/upstreams")).contains("\"weight\":77,\"usable\":false,\"draining\":true");
    }

    private void watchesAndAbortsARollout() throws IOException {
        press("Overview");
        assertThat(cluster.post(
                                0,
                                "/v1/rollouts/invoices",
                                "{\"to\": \"orders\", \"steps\": \"10%,50%\"}",
                                cluster.token())
                        .statusCode())
                .isEqualTo(200);
        browser.awaitText("Rollout of invoices to orders", "10% now");
        inspect("rollout");
        press("Abort");
        Await.until(browser::text, () -> !browser.text().contains("Rollout of"));
        assertThat(cluster.get(0, "/v1/rollouts")).contains("\"state\":\"aborted\"");
    }

    private void createsAConsumer() throws IOException {
        press("Consumers");
        browser.awaitText("customer-49", HOSTILE);
        inspect("consumers");
        press("New consumer…");
        fill("name", "zoë & co" + Chromium.ENTER);
        assertThat(get("/shop/v1/", shownKey()).status()).isEqualTo(200);
        press("Routes");
        press("API versions");
        browser.awaitText("Deprecated", "6 callers", "zoë & co");
        inspect("versions");
    }

    private void managesStoredConsumers() throws IOException {
        String lines = IntStream.range(100, 250)
                .mapToObj(number -> "{\"name\":\"s-%d\",\"external-id\":\"<b>%d\",\"disabled\":%b}\n"
                        .formatted(number, number, number == 101))
                .collect(Collectors.joining());
        cluster.send(0, "POST", "/v1/consumers", "application/x-ndjson", lines);
        press("Consumers");
        press("Stored");
        browser.awaitText("<b>199", "Disabled");
        inspect("stored-consumers");
        press("Next page");
        browser.awaitText("s-249");
        press("New consumer…");
        fill("name", "late" + Chromium.ENTER);
        assertThat(get("/shop/v2/", shownKey()).status()).isEqualTo(200);
        browser.type("//input[@placeholder='Name starts with']", "la" + Chromium.ENTER);
        press("late");
        press("Change plan…");
        fill("plan", "tiny" + Chromium.ENTER);
        browser.awaitText("Plan tiny · Stored", "Valid");
        assertThat(api("/v1/consumers/late").path("plan").asString()).isEqualTo("tiny");
        inspect("stored-consumer");
    }

    private void importsFindsEditsAndExports() throws IOException {
        Path sheet = Files.writeString(
                folder.resolve("new.csv"),
                "name;api-key;metadata.name\r\nlee;k7Qw2mZp9xLc4vBn;Zoë <b>Lee\r\nweak;n/a;\r\n");
        press("Consumers");
        press("Stored");
        press("Import…");
        fill("file", sheet.toString());
        press("Import");
        browser.awaitText("1 created, 0 updated, 0 unchanged, 1 rejected", "placeholder");
        press("Close");
        assertThat(get("/shop/v2/", "k7Qw2mZp9xLc4vBn").status()).isEqualTo(200);

        press("lee");
        press("Edit…");
        fill("external-id", "=1+1");
        fill("email", "zl@example.com" + Chromium.ENTER);
        browser.awaitText("Zoë <b>Lee", "zl@example.com");
        press("Disable…");
        press("Disable consumer");
        browser.awaitText("This consumer is disabled");
        assertThat(get("/shop/v2/", "k7Qw2mZp9xLc4vBn").status()).isEqualTo(401);
        assertThat(weir("consumer find zoe")).containsPattern("lee +Zoë <b>Lee +zl@example.com");

        press("Consumers");
        press("Stored");
        fill("Name or e-mail address", "ZL@" + Chromium.ENTER);
        Await.until(
                browser::text,
                () -> browser.text().contains("zl@example.com")
                        && !browser.text().contains("s-100"));
        press("Export…");
        press("Download");
        assertThat(Files.readString(downloaded("consumers.csv")))
                .isEqualTo("\ufeff" + weir("consumer export --search zl@ -o csv"));
    }

    private void sellsAPlan() throws IOException {
        press("Plans");
        press("New plan…");
        fill("routes", "invoic*");
        fill("quota.requests", "1000");
        fill("price.fixed", "49");
        fill("name", "tiny" + Chromium.ENTER);
        press("Apply on all nodes");
        browser.awaitText("1,000 requests per month", "49.00");
        browser.click("//a[.='tiny']");
        browser.awaitText("/invoices/**", "late", "customer-1");
        inspect("plan");
        press("Edit…");
        fill("price.unit", "0.002" + Chromium.ENTER);
        press("Apply on all nodes");
        browser.awaitText("per unit");
        assertThat(api("/v1/config/plans/tiny").path("price")).hasToString("{\"fixed\":49,\"unit\":0.002}");
    }

    private void resumesAReceiverAndSendsAgain() throws IOException {
        if (NeedsFeature.Feature.isLeftOut("/v1/webhooks")) {
            return;
        }
        Path secret = Files.writeString(folder.resolve("hook-secret"), "whsec_" + Sha256.hex("hook"));
        cluster.send(
                0,
                "PUT",
                "/v1/config/webhooks/crm",
                "{ url: 'http://" + receiver.address() + "/', secret: 'file:" + secret
                        + "', events: consumer.deleted }");
        cluster.delete(0, "/v1/consumers/s-100");
        Await.until(
                () -> "a disabled receiver",
                () -> cluster.get(0, "/v1/webhooks").contains("disabled"));
        assertThat(weir("webhook pending crm")).containsPattern("consumer.deleted +s-100");
        press("Events");
        browser.awaitText("Disabled", "s-100");
        inspect("events");
        gone.set(false);
        press("Resume");
        awaitDeliveries(2);
        press("consumer.deleted");
        press("Send again");
        awaitDeliveries(3);
        press("Close");
        weir("webhook resend crm "
                + DataFormat.JSON
                        .mapper()
                        .readTree(weir("webhook events -o json"))
                        .at("/events/0/cursor")
                        .asString());
        awaitDeliveries(4);
    }

    private void awaitDeliveries(int count) {
        Await.until(
                () -> count + " deliveries",
                () -> receiver.requests().size() == count
                        && cluster.get(0, "/v1/webhooks").contains("\"pending\":0"));
    }

    private void findsMovesAndEndsASession() throws IOException {
        cluster.send(
                0,
                "PUT",
                "/v1/config/upstreams/carts",
                "{ endpoints: ['%s', '%s'], sticky: { key: 'header:X-Api-Key' } }"
                        .formatted(steady.address(), billing.address()));
        cluster.send(0, "PUT", "/v1/config/routes/carts", "{ match: { path: /carts }, to: carts }");
        IntStream.range(0, 30).forEach(number -> get("/carts", "cart-" + number));
        boolean isAtSteady = weir("session find carts cart-7").contains(steady.address());
        press("Upstreams");
        press("carts");
        awaitCell(
                "Sessions by endpoint",
                steady.address(),
                "Sessions",
                api("/v1/sessions?upstream=carts")
                        .path("endpoints")
                        .valueStream()
                        .filter(count -> count.path("endpoint").asString().equals(steady.address()))
                        .findFirst()
                        .orElseThrow()
                        .path("count"));
        press("Next page");
        browser.awaitText("First page", "sha256:");
        inspect("sessions");
        for (String action : List.of("Move session", "End session")) {
            press("Find a session…");
            fill("key", "cart-7" + Chromium.ENTER);
            browser.awaitText(action);
            press(action);
            Await.until(browser::text, () -> !browser.text().contains(action));
            if (action.startsWith("Move")) {
                assertThat(weir("session find carts cart-7")).contains((isAtSteady ? billing : steady).address());
            }
        }
        assertThat(api("/v1/sessions?upstream=carts").path("count").asInt()).isEqualTo(29);
        assertThat(weir("session list carts --limit 2"))
                .contains(steady.address(), "sha256:")
                .doesNotContain("cart-");
    }

    private void addsAndLiftsBans() throws IOException {
        cluster.send(0, "PUT", "/v1/config/policies/scanners", "{ ban: { on: [] } }");
        cluster.send(
                0,
                "PUT",
                "/v1/config/routes/guarded",
                "{ match: { path: /guarded }, policies: [scanners], respond: { body: ok } }");
        assertThat(weir("ban add 2001:db8::1 --for 2d --reason scraping"))
                .contains("2001:db8::/64 is banned by scanners");
        press("Bans");
        press("Ban a client…");
        fill("client", "127.0.0.1");
        fill("reason", "<img src=x>" + Chromium.ENTER);
        browser.awaitText("<img src=x> (by");
        assertThat(get("/guarded", "").problem()).isEqualTo("banned");
        assertThat(weir("ban list")).contains("127.0.0.1", "scraping");
        inspect("bans");
        press("Lift…");
        press("Lift");
        Await.until(() -> "the end of the ban", () -> get("/guarded", "").status() == 200);
        assertThat(weir("ban lift --all --yes")).contains("1 ban is lifted");
    }

    private void tunesTheFirewall() throws IOException {
        String policy = "/v1/config/policies/firewall";
        String route = "/v1/config/routes/wiki";
        cluster.send(0, "PUT", policy, "{ waf: { mode: detect, workers: 1, exclude: [{ rules: [7] }] } }");
        assertThat(cluster.send(0, "PUT", route, "{ match: { path: /wiki }, policies: [firewall], to: orders }")
                        .body())
                .contains("no SecRule has the id 7");
        IntStream.range(0, 5).forEach(_ -> get("/wiki", ""));
        assertThat(get("/wiki?text=1%27%20or%201=1--", "").status()).isEqualTo(200);

        press("Policies");
        press("firewall");
        press("Matches and proposed exclusions");
        browser.awaitText(
                "The firewall would deny ARGS:text: SQL Injection",
                "Firewall · wiki",
                "- { routes: [\"wiki\"], rules: [942100], targets: [\"ARGS:text\"] }");
        inspect("firewall");
        browser.click("//tbody//a");
        browser.awaitText("Matches of the firewall", "942100", "Samples");
        assertThat(browser.text()).doesNotContain("Reset", "1=1");
        inspect("firewall-match");
        cluster.delete(0, route);
        cluster.delete(0, policy);
    }

    private void seesHowMuchOfABudgetIsUsed() throws IOException {
        if (NeedsFeature.Feature.isLeftOut("/v1/budgets")) {
            return;
        }
        String usage = "{\"usage\":{\"prompt_tokens\":0,\"completion_tokens\":40}}";
        TestBackend provider =
                TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: "
                        + usage.length() + "\r\n\r\n" + usage);
        running.add(provider);
        cluster.send(0, "PUT", "/v1/config/parts/models", """
                weir: 1
                upstreams: [{ name: provider, endpoints: ["%s"] }]
                policies: [{ name: cap, budget: { key: consumer, balance: 0.045, prices: { m: { input: 0, output: 1000 } } } }]
                routes: [{ name: chat, match: { path: /v1/** }, policies: [key, cap], to: provider }]
                """.formatted(provider.address()));
        String body = "{\"model\":\"m\",\"max_tokens\":40,\"messages\":[]}";
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            String request = "POST /v1/chat/completions HTTP/1.1\r\nHost: a\r\nX-Api-Key: key-of-customer-2\r\n"
                    + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            assertThat(client.send(request).answer().status()).isEqualTo(200);
            assertThat(client.send(request).answer().status()).isGreaterThan(400);
        }
        press("Budgets");
        browser.awaitText("0.04 of 0.045", "88%");
        inspect("budgets");
        cluster.delete(0, "/v1/config/parts/models?accept=cap");
    }

    private void replacesSigningKeys() throws IOException {
        cluster.send(
                0,
                "PUT",
                "/v1/config/routes/oauth",
                "{ match: { path: /oauth/token }, token-endpoint: { issuer: 'http://localhost/oauth' } }");
        Await.until(
                () -> "a signing key",
                () -> get("/oauth/.well-known/jwks.json", "").status() == 200);
        String id = api("/v1/signing-keys").at("/keys/0/id").asString("none");
        assertThat(weir("get signing-keys")).contains(id, "signing");
        press("Signing keys");
        browser.awaitText(id);
        inspect("signing-keys");
        press("Replace all keys…");
        press("Check and review…");
        press("Apply on all nodes");
        browser.awaitText("The first request for a token creates a key");
    }

    private void exchangesBackupsWithTheCommandLine() throws IOException {
        String passphrase = "a long passphrase, with ü";
        String option = " --passphrase-file " + Files.writeString(folder.resolve("passphrase"), passphrase);
        // Hashes hardly shrink, so the files have several chunks.
        cluster.send(
                0,
                "POST",
                "/v1/consumers",
                "application/x-ndjson",
                IntStream.range(0, 2000)
                        .mapToObj(number -> "{\"name\":\"z" + Sha256.hex("z" + number) + "\"}\n")
                        .collect(Collectors.joining()));
        press("Backups");
        press("Download a backup…");
        fill("passphrase", passphrase);
        fill("repeated", passphrase + Chromium.ENTER);
        browser.awaitText("has the state of");
        Path saved = downloaded(browser.run("return document.querySelector('dialog b').innerText")
                .asString());
        press("Close");
        assertThat(Files.size(saved)).isGreaterThan(64 * 1024);
        assertThat(weir("backup --verify " + saved + option)).contains("is intact");

        weir("backup " + folder.resolve("cli.weir") + option);
        browser.open(cluster.admin(0, "/ui/#/consumers/lee"));
        press("Delete consumer…");
        press("Delete consumer");
        browser.awaitText("Stored consumers");
        press("Backups");
        press("Verify or restore…");
        fill("file", folder.resolve("cli.weir").toString());
        fill("passphrase", "wrong" + Chromium.ENTER);
        browser.awaitText("The passphrase is wrong");
        fill("passphrase", SELECT_ALL + passphrase + Chromium.ENTER);
        browser.awaitText("add 1 stored consumer");
        inspect("restore");
        browser.click("//input[@name='agreed']");
        press("Restore on all nodes");
        browser.awaitText("The backup is restored");
        assertThat(cluster.get(0, "/v1/consumers/lee")).contains("zl@example.com");
    }

    private Path downloaded(String name) {
        Await.until(
                () -> "the download " + name,
                () -> folder.resolve(name).toFile().length() > 0);
        return folder.resolve(name);
    }

    private String weir(String line) throws IOException {
        return TestCli.run(cluster, folder, Files.writeString(folder.resolve("cli-token"), cluster.token()), 0, line);
    }

    private void logsInAtTheIssuer() {
        browser.click("//button[starts-with(., 'Sign in with')]");
        browser.awaitText("oidc:ann", "Role: operator");
        assertThat(browser.run("return location.href").asString()).endsWith("/ui/#/upstreams");
        String token = browser.run("return sessionStorage['weir.token']").asString();
        assertThat(cluster.status(0, "/v1/whoami", token)).isEqualTo(200);

        press("Sign out");
        browser.awaitText("Sign in with");
        assertThat(cluster.status(0, "/v1/whoami", token)).isEqualTo(401);
    }

    private void editsAppliesAndRestores() throws IOException {
        press("Configuration");
        browser.awaitText("Revision 3 is live", "listeners");
        select("routes: [", 9, 9);
        browser.keys("{ name: ping, respon");
        browser.click("//li[starts-with(., 'respond')]");
        browser.keys("{ status: 2011 } }, ");
        press("Check and review…");
        browser.click("//p[contains(@class, 'mistake')][contains(., 'routes[0].respond.status')]");
        assertThat(browser.consoleErrors()).singleElement().asString().contains("422");
        inspect("editor");
        select("status: 2011", 8, 12);
        browser.keys("201");
        press("Check and review…");
        browser.awaitText("recent requests would change");
        browser.click("//option[@value='30m']");
        inspect("review");
        fill("message", HOSTILE + Chromium.ENTER);
        press("Confirm");
        assertThat(get("/ping", "").status()).isEqualTo(201);
        press("History");
        browser.awaitText("Revision 5 is live", HOSTILE, "routes/ping added");
        inspect("history");
        press("Revision 3");
        press("Restore…");
        browser.awaitText("ping: removed");
        press("Apply on all nodes");
        browser.awaitText("Revision 6 is live");
        assertThat(get("/ping", "").status()).isEqualTo(404);
        press("Revision 2");
        press("Restore…");
        browser.click("//option[@value='30m']");
        press("Apply on all nodes");
        press("Roll back now");
        browser.awaitText("of zoë & co valid again");
        inspect("restored-access");
        browser.click("//input[@name='access']");
        press("Roll back on all nodes");
        browser.awaitText("Revision 8 is live");
    }

    /** Selects a part of this text in the editor. */
    private void select(String text, int from, int to) {
        browser.run("""
                return import('./vendor/codemirror.js').then(({ EditorView }) => {
                  const editor = EditorView.findFromDOM(document.querySelector('.cm-editor'));
                  const at = editor.state.doc.toString().indexOf('%s');
                  editor.focus();
                  editor.dispatch({ selection: { anchor: at + %d, head: at + %d } });
                })""".formatted(text, from, to));
    }

    private void uploadsACertificateAndFindsItAudited() throws IOException {
        EmbeddedCommand.run(0, "cert", "local", "--dir", folder + "/certs");
        press("Certificates");
        press("Upload…");
        fill("chain", folder + "/certs/localhost.pem");
        fill("key", folder + "/certs/localhost.key");
        fill("name", "partner" + Chromium.ENTER);
        browser.awaitText("days left", "localhost");
        inspect("certificates");
        press("Nodes");
        browser.awaitText("this node, leader", "Core nodes 1 of 1 up", "in flight", " in the last minute", "✓");
        browser.awaitText("leads the log");
        inspect("nodes");
        press("Audit log");
        browser.click("//tbody/tr[1]//code[.='PUT /v1/certificates/partner']");
        inspect("audit");
    }

    private void listsManyRoutesAndEndpoints() {
        String text = IntStream.range(0, 500)
                        .mapToObj(i -> "  - { name: u" + i + ", endpoints: ['" + steady.address() + "'] }\n")
                        .collect(Collectors.joining("", "weir: 1\nupstreams:\n", "routes:\n"))
                + IntStream.range(0, 1000)
                        .mapToObj(i -> "  - { name: r" + i + ", match: { path: /r" + i + " }, to: u" + i / 2 + " }\n")
                        .collect(Collectors.joining());
        assertThat(cluster.send(0, "PUT", "/v1/config/parts/many", text).statusCode())
                .isBetween(200, 201);
        browser.run(
                "window.longest = 0; new PerformanceObserver(list => list.getEntries().forEach(task => longest = Math.max(longest, task.duration))).observe({ type: 'longtask' })");
        press("Upstreams");
        browser.awaitText("100 of 505");
        press("Routes");
        browser.awaitText("100 of 1,006");
        fill("Filter", "r999" + Chromium.ENTER);
        browser.awaitText("u499");
        System.out.println("longest task with 1,000 routes: " + browser.run("return longest") + " ms");
        browser.reload();
        browser.awaitText("u499");
    }

    private void fill(String name, String keys) {
        browser.type("//input[@name='" + name + "']", keys);
    }

    private WireMessage get(String path, String key) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            return client.get(path, "X-Api-Key: " + key + "\r\n");
        }
    }

    private void viewerOnlyReadsUntilRevoked() throws IOException {
        JsonNode issued = DataFormat.JSON
                .mapper()
                .readTree(cluster.post(0, "/v1/tokens", "{\"name\":\"ann\",\"role\":\"viewer\"}", cluster.token())
                        .body());
        press("Sign out");
        browser.open(cluster.admin(0, "/ui/" + group));
        signIn(issued.findPath("secret").asString());
        browser.awaitText("The role operator is needed");
        assertThat(browser.text()).doesNotContain("Reopen", "Add comment");
        press("Configuration");
        browser.awaitText("The role admin is needed");
        press("Upstreams");
        browser.awaitText("Healthy");
        assertThat(browser.text()).doesNotContain("Actions");
        assertThat(browser.consoleErrors()).isEmpty();
        cluster.delete(0, "/v1/tokens/" + issued.findPath("id").asString());
        browser.awaitText("Your token has expired or was revoked");
        assertThat(browser.run("return sessionStorage.length").asInt()).isZero();
    }

    private void noticesThatTheNodeIsGone() {
        signIn(cluster.token());
        browser.awaitText("Live");
        cluster.node(0).kill();
        browser.awaitText("Offline", "may be out of date");
    }

    /** Checks the current page in three looks. */
    private void inspect(String name) throws IOException {
        Await.until(browser::text, () -> !browser.text().contains("Loading…"));
        if (browser.run("return !!document.querySelector('main > .card ~ * h1, main > .grid ~ * h1')")
                .asBoolean()) {
            flaws.add(name + ": content above the heading");
        }
        Path pictures = Files.createDirectories(Path.of("target", "dashboard"));
        int turn = inspected++;
        for (String look : List.of("phone", "dark", "light")) {
            boolean phone = look.equals("phone");
            // A short run takes turns: one look of each page.
            boolean audited = turn++ % Scale.of(3, 1) == 0;
            if (look.equals("dark") && !audited && !PICTURES) {
                continue;
            }
            browser.emulate(phone ? 375 : 1360, phone ? 2000 : 1000, phone ? "light" : look);
            if (PICTURES) {
                Files.write(pictures.resolve(name + "-" + look + ".png"), browser.screenshot());
            }
            if (audited) {
                browser.accessibilityViolations()
                        .forEach(violation -> flaws.add(name + ", " + look + ": " + violation));
            }
            if (browser.run("return document.documentElement.scrollWidth > innerWidth")
                    .asBoolean()) {
                flaws.add(name + ", " + look + ": wider than the window");
            }
        }
        assertThat(browser.run("return document.scripts.length").asInt()).isEqualTo(OWN_SCRIPTS);
        flaws.addAll(browser.consoleErrors());
    }

    private void signIn(String token) {
        browser.type("//input[@name='token']", token + Chromium.ENTER);
    }

    /** By keyboard. */
    private void press(String label) {
        browser.type("(//a | //button[not(@disabled)])[.='" + label + "']", Chromium.ENTER);
    }

    private String configuration() {
        return CONFIGURATION
                        .replace("@STEADY@", steady.address())
                        .replace("@DOOMED@", doomed.address())
                        .replace("@BILLING@", billing.address())
                + CONSUMERS.stream()
                        .map(name -> "  - { name: '%s', api-keys: [{ sha256: '%s' }] }%n"
                                .formatted(name, Sha256.hex("key-of-" + name)))
                        .collect(Collectors.joining());
    }

    private void sendTraffic() {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            for (int i = 0; i < CONSUMERS.size(); i++) {
                String headers = "X-Api-Key: key-of-" + CONSUMERS.get(i) + "\r\nUser-Agent: agent " + HOSTILE + "\r\n";
                assertThat(client.get(i % 10 == 0 ? "/shop/v1/" : "/shop/v2/", headers)
                                .status())
                        .isEqualTo(200);
                assertThat(client.get("/invoices/%3Cscript%3E", headers).status())
                        .isEqualTo(i == 0 ? 500 : 200);
            }
            assertThat(client.get("/" + HOSTILE).status()).isEqualTo(400);
        }
    }
}
