package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** API keys, revocations, admin tokens and certificates. */
final class CredentialCommands {
    private static final String KEY_LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int KEY_LENGTH = 35;
    private static final Option EXPIRES =
            new Option("--expires TIME", "a date, a time (RFC 3339), or from now, such as 90d");

    private CredentialCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "key new",
                        "CONSUMER",
                        "Prints a new API key, once. Creates the consumer if needed.\nOnly the key's hash is sent to the cluster. Existing keys stay valid.",
                        CredentialCommands::newKey,
                        new Option("--name LABEL", "a label for the key"),
                        new Option("--scope SCOPE...", "a scope of the key"),
                        EXPIRES,
                        new Option("--plan NAME", "sets the consumer's plan"),
                        new Option("--group NAME...", "sets the consumer's groups"),
                        new Option(
                                "--stored", "store a new consumer outside of the configuration, which is the default"),
                        new Option("--part NAME", "put a new consumer into this part of the configuration"),
                        Command.YES,
                        Change.ACCEPT,
                        Change.MESSAGE,
                        Command.OUTPUT),
                new Command(
                        "revoke",
                        "api-key|consumer|signature-key|token|session VALUE",
                        """
                        Rejects a client's credential on all nodes at once. To undo: weir delete revocation ID
                        VALUE is the API key's SHA-256 (or - to read the key), the consumer's name, or an id (jti).
                        Exit status 1 if no key or consumer matches. Ids of tokens and sessions cannot be checked.""",
                        CredentialCommands::revoke,
                        EXPIRES,
                        Command.OUTPUT),
                new Command(
                        "token new",
                        "NAME",
                        "Prints a new token for the admin API, once.",
                        CredentialCommands::newToken,
                        new Option("--role viewer|preview|operator|admin|consumers", "default: viewer"),
                        new Option("--part NAME", "the only part that this admin may change"),
                        EXPIRES,
                        Command.OUTPUT),
                new Command(
                        "token whoami",
                        "",
                        "Shows the name and role of the token in use.",
                        call -> call.show(call.api().get("/v1/whoami")),
                        Command.OUTPUT),
                new Command(
                        "cert order",
                        "NAME",
                        "Renews an ACME certificate now.",
                        call -> call.show(
                                call.api().send("POST", Api.path("certificates", call.operand(0), "order")),
                                call.operand(0) + " is being ordered; see weir cert list --watch"),
                        Command.OUTPUT),
                new Command(
                        "cert upload",
                        "NAME FILE...",
                        "Adds or renews a certificate from PEM files with its chain and key.\nThe configuration refers to it as { name: NAME, uploaded: true }.",
                        CredentialCommands::upload,
                        Command.OUTPUT));
    }

    /** Starts over if somebody else has changed the consumer meanwhile. */
    private static int newKey(Invocation call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return addKey(call);
            } catch (CliException e) {
                if (e.httpStatus() != 412 || attempt == 10) {
                    throw e;
                }
            }
        }
    }

    /** The format of docs/reference/consumers.md, which the admin API makes too. */
    private static String randomKey() {
        String key = new SecureRandom()
                .ints(KEY_LENGTH, 0, KEY_LETTERS.length())
                .mapToObj(index -> KEY_LETTERS.substring(index, index + 1))
                .collect(Collectors.joining("", "weir_", ""));
        CRC32 checksum = new CRC32();
        checksum.update(key.getBytes(UTF_8));
        return key + HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    private static int addKey(Invocation call) {
        String key = randomKey();
        ObjectNode entry = withExpiry(call, call.fields("name").put("sha256", sha256(key)));
        call.all("scope").forEach(scope -> entry.withArrayProperty("scopes").add(scope));
        String name = call.operand(0);
        Optional<Api.Response> stored = ConsumerCommands.find(call, name);
        JsonNode caller = call.api().get("/v1/whoami");
        boolean mustStore = stored.isPresent()
                || call.has("stored")
                || Json.text(caller, "role").equals("consumers");
        Optional<Api.Response> existing =
                mustStore ? stored : call.api().find(Api.path("config", "consumers", name), Api.JSON);
        // A consumer in the configuration would be missing from the file that it comes from.
        boolean stores = mustStore
                || existing.isEmpty()
                        && !call.has("part")
                        && !call.has("message")
                        && Json.text(caller, "part").isEmpty();
        String path = stores ? Api.path("consumers", name) : Api.path("config", "consumers", name);
        if (stores && (call.has("part") || call.has("message"))) {
            throw call.usage("a stored consumer is not in the configuration: --part and --message do not apply");
        }
        ObjectNode consumer = call.fields("plan");
        call.all("group").forEach(group -> consumer.withArrayProperty("groups").add(group));
        consumer.putArray("api-keys")
                .addAll(existing.map(found -> Json.list(found.json().path("api-keys")))
                        .orElse(List.of()))
                .add(entry);
        // The preconditions protect a key that somebody else adds in the meantime.
        Change change = existing.isPresent()
                ? new Change(
                        call,
                        "PATCH",
                        path,
                        Map.of(
                                "Content-Type",
                                Change.MERGE_PATCH,
                                "If-Match",
                                existing.get().header("ETag").orElseThrow()),
                        Json.write(consumer))
                : new Change(
                        call,
                        "PUT",
                        call.withQuery(path, "part"),
                        Map.of("Content-Type", Api.JSON, "If-None-Match", "*"),
                        Json.write(consumer));
        if (stores) {
            return storeKey(change, key);
        }
        if ((call.has("plan") || call.has("group")) && !call.has("yes")) {
            JsonNode preview = change.preview();
            if (!preview.path("unknownNames").isEmpty()) {
                call.terminal().note("warning: " + Json.text(preview, "unknownNames"));
                call.approve("use this name");
            }
            if (!preview.path("restoredAccess").isEmpty()) {
                call.approve(Json.text(preview, "restoredAccess"));
            }
        }
        ObjectNode result = ((ObjectNode) change.send())
                .retain("revision", "warnings", "missing")
                .put("consumer", name)
                .put("key", key)
                .put("sha256", sha256(key));
        call.terminal()
                .note((existing.isPresent() ? "Added a key to " : "Created the consumer ") + name + " in revision "
                        + Json.text(result, "revision") + ". The key is not shown again.");
        return call.show(result, key);
    }

    private static int storeKey(Change change, String key) {
        Invocation call = change.call();
        Api.Response response = call.api().send(change.method(), change.target(), change.headers(), change.body());
        ObjectNode result =
                Json.object().put("consumer", call.operand(0)).put("key", key).put("sha256", sha256(key));
        response.header("Weir-Missing")
                .ifPresent(nodes -> result.putArray("missing").add(nodes));
        response.header("Weir-Warning")
                .ifPresent(text -> result.putArray("warnings").add(text));
        call.terminal()
                .note((change.method().equals("PATCH") ? "Added a key to" : "Created") + " the stored consumer "
                        + call.operand(0) + ". The key is not shown again.");
        return call.show(result, key);
    }

    private static int revoke(Invocation call) {
        String value = call.operand(1);
        if (call.operand(0).equals("api-key")) {
            String key = value.equals("-") ? call.terminal().readValue("-").strip() : "";
            if (key.isEmpty() && !value.matches("\\p{XDigit}{64}")) {
                throw call.usage("expected the SHA-256 of the key, or - and the key on the standard input");
            }
            value = key.isEmpty() ? value : sha256(key);
        }
        return revoke(call, call.operand(0), value);
    }

    static int revoke(Invocation call, String kind, String value) {
        JsonNode result = call.api()
                .post(
                        "/v1/revocations",
                        withExpiry(call, Json.object().put("kind", kind).put("value", value)));
        String revocation = "revocation " + Json.text(result, "id");
        if (!result.path("unknown").isEmpty()) {
            return RuntimeCommands.applied(
                    call, result, "nothing was revoked: " + revocation + " matches nothing, but is stored");
        }
        return RuntimeCommands.applied(
                call,
                result,
                (result.has("matches") ? "revoked " + Json.text(result, "matches") + ": " : "") + revocation
                        + " holds");
    }

    private static int newToken(Invocation call) {
        ObjectNode token = withExpiry(
                call,
                call.fields("part")
                        .put("name", call.operand(0))
                        .put("role", call.option("role").orElse("viewer")));
        JsonNode result = call.api().post("/v1/tokens", token);
        call.terminal().note("Created a token with the role " + Json.text(token, "role") + ". It is not shown again.");
        return call.show(result, Json.text(result, "secret"));
    }

    private static int upload(Invocation call) {
        String pem = call.operands().stream().skip(1).map(call.terminal()::read).collect(Collectors.joining("\n"));
        return call.show(
                call.api()
                        .send(
                                "PUT",
                                Api.path("certificates", call.operand(0)),
                                Map.of("Content-Type", "application/x-pem-file"),
                                pem)
                        .json(),
                call.operand(0) + " is uploaded");
    }

    static ObjectNode withExpiry(Invocation call, ObjectNode object) {
        call.option("expires")
                .ifPresent(
                        text -> object.put("expires", time(text, Instant.now()).toString()));
        return object;
    }

    static Instant time(String text, Instant now) {
        try {
            if (text.matches("\\d{1,2}y")) {
                return time(365 * Integer.parseInt(text.replace("y", "")) + "d", now);
            }
            if (text.matches("\\d{1,6}[smhd]")) {
                return now.truncatedTo(ChronoUnit.SECONDS)
                        .plus(Duration.parse((text.endsWith("d") ? "P" : "PT") + text));
            }
            return Instant.parse(text.contains("T") ? text : text + "T00:00:00Z");
        } catch (DateTimeParseException _) {
            throw new CliException(
                    "--expires: '" + text + "' is not a time; expected 90d, 2027-01-31 or 2027-01-31T12:00:00Z");
        }
    }

    static String sha256(String key) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
