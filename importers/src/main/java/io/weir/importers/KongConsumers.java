package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.KongScopes.Attached;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Converts Kong's consumers with their credentials, and the plugins that check these. */
final class KongConsumers {
    private static final String UNFILLED = "the value is not in the file: set its variable and import with --env";

    /** OWASP's figure for PBKDF2 with SHA-256. */
    private static final int ITERATIONS = 600_000;

    private final Draft draft;
    private final Statement root;

    private final KongScopes scopes;

    /** The consumers that have plugins of their own, or of a group. */
    final List<Holder> holders = new ArrayList<>();

    /** Consumers with the same limits share a plan. */
    private final Map<List<Attached>, String> plans = new HashMap<>();

    private final Map<String, Statement> byName = new LinkedHashMap<>();

    /** The fields of a credential {@code jwt} for each of Kong's secrets. */
    private final List<Map<String, Object>> issuers = new ArrayList<>();

    private final Set<String> variables = new HashSet<>();

    /** @param plan empty if none of the plugins is a limit */
    record Holder(String name, String plan, boolean hasCredentials, List<Attached> plugins) {}

    KongConsumers(Draft draft, Statement root, KongScopes scopes) {
        this.scopes = scopes;
        this.draft = draft;
        this.root = root;
    }

    void convert() {
        root.items("consumers").forEach(this::consumer);
        for (Statement list : root.all("keyauth_credentials", "basicauth_credentials", "jwt_secrets", "acls")) {
            for (Statement unowned :
                    list.taken().children.stream().filter(Statement::isOpen).toList()) {
                if (list.name.equals("acls") && !unowned.child("consumer").isPresent()) {
                    unowned.notNeeded("it names no consumer, so it has no effect");
                } else {
                    unowned.takenWhole()
                            .impossible("its consumer is not the username or id of a consumer in this file");
                }
            }
        }
    }

    private void consumer(Statement consumer) {
        String name = consumer.text("username", consumer.child("custom_id").value());
        List<Object> keys = new ArrayList<>();
        for (Statement key : credentials(consumer, "keyauth_credentials", "key")) {
            if (key.text("ttl", "0").equals("0")) {
                keys.add(map("sha256", Sha256.hex(key.text("key", ""))));
            } else {
                key.impossible("it expires at a time that is not in the file; the key is left out");
            }
        }
        Map<String, Object> basic = map();
        for (Statement login : credentials(consumer, "basicauth_credentials", "username", "password")) {
            if (root.child("_transform").value().equals("false")) {
                login.impossible("Kong's hash cannot be used: set basic.password from weir hash password");
            } else if (!basic.isEmpty()) {
                login.impossible("a consumer has one password");
            } else {
                basic.putAll(map("username", login.text("username", ""), "password", hash(login.text("password", ""))));
            }
        }
        List<Object> subjects = new ArrayList<>();
        for (Statement secret : credentials(consumer, "jwt_secrets", "key")) {
            String key = secret.text("key", "");
            if (key.contains("*")) {
                secret.takenWhole().impossible("* in an issuer would match other issuers");
            } else {
                issuers.add(issuer(secret, key));
                subjects.add(map("issuer", key, "subject", key));
            }
        }
        List<String> groups = KongImport.of(root, consumer, "consumer", "acls").stream()
                .map(acl -> acl.text("group", ""))
                .toList();
        List<Attached> own = scopes.ofConsumer(consumer);
        String plan = plan(name, own);
        String added = draft.add(
                "consumers",
                name,
                consumer,
                map("groups", groups, "plan", plan, "api-keys", keys, "basic", basic, "jwt", subjects));
        byName.put(added, consumer);
        if (!own.isEmpty()) {
            holders.add(new Holder(added, plan, keys.size() + basic.size() + subjects.size() > 0, own));
        }
    }

    /** It is named after the group that has the limits, or else after its first consumer. */
    private String plan(String consumer, List<Attached> own) {
        List<Attached> limits = own.stream()
                .filter(one -> KongLimits.NAMES.contains(one.name()))
                .toList();
        if (limits.isEmpty()) {
            return "";
        }
        String owner = limits.getLast().group().orElse(consumer);
        return plans.computeIfAbsent(limits, _ -> draft.unusedName("plans", owner));
    }

    /** Those that may be used and have all these fields. */
    private List<Statement> credentials(Statement consumer, String list, String... fields) {
        List<Statement> usable = new ArrayList<>();
        for (Statement one : KongImport.of(root, consumer, "consumer", list)) {
            List<String> values =
                    Stream.of(fields).map(field -> one.text(field, "")).toList();
            if (values.stream().anyMatch(KongTemplate::isPlaceholder)) {
                one.takenWhole().impossible(UNFILLED);
                draft.advise(
                        "Set the variables of the credentials and use --env: without their values, these consumers get 401.");
            } else if (values.contains("")) {
                one.takenWhole()
                        .impossible("it has no " + fields[values.indexOf("")]
                                + ": export the file from the running Kong, or use --env");
            } else if (scopes.ofConsumer(consumer).stream()
                    .map(Attached::plugin)
                    .anyMatch(plugin -> KongPlugins.mayDeny(plugin) && !KongPlugins.terminates(plugin))) {
                one.takenWhole()
                        .impossible("a plugin of this consumer may deny its requests; the credential is left out");
            } else {
                usable.add(one);
            }
        }
        return usable;
    }

    private static String hash(String password) {
        byte[] salt = new byte[16];
        new SecureRandom().nextBytes(salt);
        try {
            byte[] hash = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, ITERATIONS, 256))
                    .getEncoded();
            Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
            return "$pbkdf2-sha256$i=" + ITERATIONS + "$" + base64.encodeToString(salt) + "$"
                    + base64.encodeToString(hash);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks PBKDF2", e);
        }
    }

    /** A configuration has no secrets, so the key is read from a variable of the nodes. */
    private Map<String, Object> issuer(Statement secret, String key) {
        String algorithm = secret.text("algorithm", "HS256");
        boolean shared = algorithm.startsWith("HS");
        secret.all("secret", "rsa_public_key").forEach(Statement::taken);
        Statement value = secret.child(shared ? "secret" : "rsa_public_key");
        String variable = KongTemplate.variable(value.value()).orElseGet(() -> newVariable(key));
        secret.differs("each node needs its " + value.name + " in the environment variable " + variable);
        int bytes = Map.of("HS384", 48, "HS512", 64).getOrDefault(algorithm, 32);
        if (shared
                && !KongTemplate.isPlaceholder(value.value())
                && value.value().getBytes(StandardCharsets.UTF_8).length < bytes) {
            secret.impossible("the secret is too short: sign the tokens with one of at least " + bytes + " bytes");
        }
        return map(
                "issuer",
                key,
                shared ? "secret" : "jwks",
                "env:" + variable,
                "algorithms",
                List.of(algorithm),
                "consumer",
                map("claim", "iss", "required", true));
    }

    private String newVariable(String key) {
        String base = "JWT_KEY_" + key.toUpperCase(Locale.ROOT).replaceAll("\\W+", "_");
        String name = base;
        for (int i = 2; !variables.add(name); i++) {
            name = base + "_" + i;
        }
        return name;
    }

    /** Whether the consumer, or a group of it, has a plugin of its own that can deny requests. */
    private boolean isRestricted(Statement consumer) {
        return scopes.ofConsumer(consumer).stream().map(Attached::plugin).anyMatch(KongPlugins::mayDeny);
    }

    /** Whether one of a route's authentication plugins requires a token, and the file has no secret for any. */
    boolean admitsNobody(List<Statement> plugins) {
        Optional<Statement> jwt = plugins.stream()
                .filter(plugin -> plugin.child("name").value().equals("jwt"))
                .filter(plugin ->
                        plugin.child("config").child("anonymous").value().isEmpty())
                .findFirst();
        if (jwt.isEmpty()
                || Stream.concat(Stream.of(root), root.child("consumers").children.stream())
                        .anyMatch(owner -> owner.child("jwt_secrets").isPresent())) {
            return false;
        }
        plugins.forEach(Statement::takenWhole);
        jwt.get()
                .differs("the file has no jwt_secrets, so all its requests get 401, as in Kong;"
                        + " if Kong has consumers in its database, export them and import again");
        return true;
    }

    /** The policy for all authentication plugins of a route; empty if one of them cannot be converted. */
    Optional<String> authenticate(List<Statement> plugins) {
        List<List<Object>> each = plugins.stream().map(this::accepted).toList();
        if (each.stream().anyMatch(List::isEmpty)) {
            return Optional.empty();
        }
        List<String> anonymous = plugins.stream()
                .map(plugin -> plugin.child("config").text("anonymous", ""))
                .distinct()
                .toList();
        Map<String, Object> fields;
        if (each.size() > 1 && anonymous.contains("")) {
            fields = map(
                    "all-of", each.stream().map(places -> map("any-of", places)).toList());
        } else {
            // With an anonymous consumer, one plugin is enough. That consumer is often blocked.
            List<Object> any =
                    new ArrayList<>(each.stream().flatMap(List::stream).toList());
            byName.forEach((name, consumer) -> {
                if (anonymous.size() == 1
                        && consumer.all("username", "id").stream().anyMatch(id -> anonymous.contains(id.value()))
                        && !isRestricted(consumer)) {
                    any.add(map("anonymous", map("consumer", name)));
                    plugins.forEach(
                            plugin -> plugin.differs("invalid credentials get 401, and do not count as anonymous"));
                }
            });
            fields = map("any-of", any);
        }
        fields.put(
                "forward-credentials",
                plugins.stream()
                        .filter(plugin -> plugin.child("config")
                                .text("hide_credentials", "")
                                .equals("true"))
                        .toList()
                        .isEmpty());
        fields.put("forward", map("X-Consumer-Username", "{consumer.name}"));
        plugins.forEach(plugin -> plugin.differs("backends get the consumer's name and groups, but not Kong's ids"));
        return Optional.of(draft.policy("authenticate", plugins.getFirst(), fields));
    }

    private List<Object> accepted(Statement plugin) {
        Statement config = plugin.child("config");
        return switch (plugin.child("name").value()) {
            case "key-auth" -> keyPlaces(config);
            case "basic-auth" -> List.of(map("basic", map("realm", config.text("realm", "service"))));
            default -> tokens(plugin, config);
        };
    }

    private static List<Object> keyPlaces(Statement config) {
        List<Object> places = new ArrayList<>();
        for (String name : textsOr(config, "key_names", "apikey")) {
            Stream.of("header", "query")
                    .filter(place -> config.text("key_in_" + place, "true").equals("true"))
                    .forEach(place -> places.add(map("api-key", map(place, name))));
        }
        return places;
    }

    private List<Object> tokens(Statement plugin, Statement config) {
        if (issuers.isEmpty() || !config.text("key_claim_name", "iss").equals("iss")) {
            plugin.takenWhole()
                    .impossible((issuers.isEmpty()
                                    ? "no consumer has usable jwt_secrets: export the file with its consumers; "
                                    : "only the claim iss can select the key; ")
                            + Draft.BLOCKED);
            return List.of();
        }
        if (!config.texts("claims_to_verify").contains("exp")) {
            plugin.differs("tokens need an exp that has not passed");
        }
        String lifetime = config.text("maximum_expiration", "0");
        if (!lifetime.equals("0")) {
            config.child("maximum_expiration").differs("it limits the time since iat");
        }
        List<Map<String, Object>> places = new ArrayList<>();
        textsOr(config, "header_names", "authorization")
                .forEach(name -> places.add(name.equalsIgnoreCase("authorization") ? map() : map("header", name)));
        textsOr(config, "uri_param_names", "jwt").forEach(name -> places.add(map("query", name)));
        config.texts("cookie_names").forEach(name -> places.add(map("cookie", name)));
        boolean base64 = config.text("secret_is_base64", "").equals("true");
        List<Object> tokens = new ArrayList<>();
        for (Map<String, Object> issuer : issuers) {
            for (Map<String, Object> place : places) {
                Map<String, Object> jwt = new LinkedHashMap<>(issuer);
                // Kong does not check the audience.
                jwt.putAll(map(
                        "audience",
                        "*",
                        "encoding",
                        base64 && issuer.containsKey("secret") ? "base64" : "",
                        "max-age",
                        lifetime.equals("0") ? "" : lifetime + "s",
                        "from",
                        place));
                tokens.add(map("jwt", jwt));
            }
        }
        return tokens;
    }

    /** An empty list turns the default off. */
    private static List<String> textsOr(Statement config, String field, String otherwise) {
        return config.all(field).isEmpty() ? List.of(otherwise) : config.texts(field);
    }
}
