package io.weir.node.configuration;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.SecretRef;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.TextBody;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.NamedSecrets;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.SecretsReport;
import io.weir.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/** {@code /v1/secrets}. No response has a value, or anything from which one could be guessed. */
final class SecretResource implements AdminExtension {
    private static final String SECRET = "/v1/secrets/{name}";
    private static final String SCHEME = "secret:";
    private static final String NEW_PAIR =
            ". To replace a chain and its key, store the key under a new name and apply both in one change, or keep both in one secret";
    private static final int MAX_NAME_LENGTH = 100;
    /** Certificates and accounts need room in the vault too. */
    private static final int MAX_SECRETS = Vault.MAX_RECORDS / 2;

    private final ActorSystem<?> system;
    private final ConfigService config;
    private final NamedSecrets secrets;
    private final Executor blocking;
    private final PartIndex index = new PartIndex();

    SecretResource(ActorSystem<?> system, ConfigService config, NamedSecrets secrets, Executor blocking) {
        this.system = system;
        this.config = config;
        this.secrets = secrets;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> unused) {
        routes.add("GET", "/v1/secrets", AdminRole.VIEWER, "lists the named secrets and their uses", this::list)
                .addWithBody("PUT", SECRET, AdminRole.ADMIN, "sets a secret on all nodes", this::put)
                .add("DELETE", SECRET, AdminRole.ADMIN, "deletes a secret that is not used", this::delete);
    }

    /** The fields that name each secret. The rollback of a pending change needs its secrets too. Blocks. */
    private Map<String, SortedSet<String>> uses() {
        Parts live = config.newest().configuration().parts();
        Map<String, SortedSet<String>> uses = new TreeMap<>();
        for (Parts parts : live.pending().isPresent() ? List.of(live, live.rolledBack()) : List.of(live)) {
            parts.texts().keySet().stream()
                    .filter(part -> parts.text(part).contains(SCHEME))
                    .map(part -> index.of(parts, part))
                    .forEach(text -> PartText.SECTIONS.forEach(section -> text.items(section).stream()
                            .filter(item -> item.json().contains(SCHEME))
                            .forEach(item -> collect(item.value(), section + "/" + item.name() + " ", uses))));
        }
        return uses;
    }

    private static void collect(SyntaxNode value, String field, Map<String, SortedSet<String>> uses) {
        ValueParsers.secretRef(SyntaxNodes.text(value))
                .filter(ref -> ref.kind() == SecretRef.Kind.NAMED)
                .ifPresent(ref ->
                        uses.computeIfAbsent(ref.name(), _ -> new TreeSet<>()).add(field));
        SyntaxNodes.items(value).forEach(item -> collect(item, field, uses));
        SyntaxNodes.fields(value)
                .forEach((key, child) -> collect(child, field + (field.endsWith(" ") ? "" : ".") + key, uses));
    }

    private List<String> usesOf(String name) {
        return List.copyOf(uses().getOrDefault(name, new TreeSet<>()));
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        return runOn(blocking, () -> {
            Map<String, SortedSet<String>> uses = uses();
            Set<String> stored = secrets.names();
            stored.forEach(name -> uses.putIfAbsent(name, new TreeSet<>()));
            List<SecretsReport.Secret> all = new ArrayList<>();
            uses.forEach((name, fields) -> {
                Optional<NamedSecrets.Origin> origin = secrets.origin(name);
                all.add(new SecretsReport.Secret(
                        name,
                        origin.isPresent() ? "set" : stored.contains(name) ? "unreadable" : "missing",
                        origin.map(one -> one.at().toString()).orElse(""),
                        origin.map(NamedSecrets.Origin::by).orElse(""),
                        List.copyOf(fields)));
            });
            return AdminResponses.json(200, new SecretsReport(all));
        });
    }

    private static String name(AdminRequest call) {
        return ValueParsers.name(call.segment("name"))
                .filter(name -> name.length() <= MAX_NAME_LENGTH)
                .orElseThrow(() -> AdminException.badRequest(
                        "name",
                        "The name is invalid.",
                        "up to " + MAX_NAME_LENGTH + " letters, digits, '.', '_' or '-'"));
    }

    private HttpResponse put(AdminRequest call) {
        call.allowQuery();
        String name = name(call);
        if (!secrets.isAvailable()) {
            throw AdminException.of(
                    409, "no-cluster-secret", "The cluster cannot encrypt secrets", Sealer.NO_SECRET_MESSAGE);
        }
        if (secrets.names().size() >= MAX_SECRETS && !secrets.names().contains(name)) {
            throw AdminException.of(
                    409,
                    "too-many-secrets",
                    "Too many secrets",
                    "The limit is " + MAX_SECRETS + ". Delete unused ones.");
        }
        TextBody.requireWholeValue(call.request());
        ByteString body = TextBody.bytes(call.request(), system, NamedSecrets.MAX_VALUE_BYTES);
        byte[] value = body.toArray();
        List<String> uses = runOn(blocking, () -> {
            List<String> found = usesOf(name);
            requireUsable(name, value, found);
            return found;
        });
        call.attempt()
                .changed(List.of("secret " + name + ": " + (secrets.names().contains(name) ? "changed" : "added")));
        return response(
                name,
                uses,
                secrets.set(
                        name,
                        value,
                        new NamedSecrets.Origin(
                                NodeScope.clock(system).instant(), call.caller().name())));
    }

    /** Running nodes would keep the previous value, but a node that starts could not. Blocks. */
    private void requireUsable(String name, byte[] value, List<String> uses) {
        if (new String(value, SavedText.charset(value))
                .replace(SavedText.MARK, "")
                .isBlank()) {
            throw AdminException.badRequest("body", "The value is empty. Nothing was changed.", "the secret");
        }
        if (uses.isEmpty()) {
            return;
        }

        Configuration live = config.newest().configuration();
        failure(live, name, value).ifPresent(reason -> {
            throw unusable(reason.startsWith("certificate ") ? reason + NEW_PAIR : reason);
        });
        if (live.parts().pending().isPresent()) {
            String text = live.parts().rolledBack().stored();
            failure(new Configuration(text, config.read(text, Parts.MAIN).orThrow()), name, value)
                    .ifPresent(reason -> {
                        throw unusable("the pending change could no longer be rolled back: " + reason);
                    });
        }
    }

    /** Empty also if it fails alike with the present value: another broken secret or file is no reason to keep one that may have leaked. */
    private Optional<String> failure(Configuration configuration, String name, byte[] value) {
        Runnable check = () -> config.checkSecret(configuration, new SecretRef(SecretRef.Kind.NAMED, name));
        return failure(() -> secrets.tryValue(name, value, check))
                .filter(reason -> !failure(check).equals(Optional.of(reason)));
    }

    private static Optional<String> failure(Runnable check) {
        try {
            check.run();
            return Optional.empty();
        } catch (StagingException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static AdminException unusable(String reason) {
        return AdminException.of(
                422,
                "unusable-secret",
                "The configuration cannot use this value",
                "Nothing was changed: " + reason + ".");
    }

    private HttpResponse delete(AdminRequest call) {
        call.allowQuery();
        String name = name(call);
        await(config.bundles().catchUp());

        if (!secrets.names().contains(name)) {
            throw AdminException.unknown("name", "secret", name, secrets.names().stream(), "a name of GET /v1/secrets");
        }
        List<String> uses = runOn(blocking, () -> usesOf(name));
        if (!uses.isEmpty()) {
            throw AdminException.of(
                    409,
                    "secret-in-use",
                    "The secret is in use",
                    "It is named by " + String.join(", ", uses) + ". Nothing was changed.");
        }
        call.attempt().changed(List.of("secret " + name + ": removed"));
        return response(name, uses, secrets.delete(name));
    }

    private static HttpResponse response(String name, List<String> uses, CompletionStage<WriteQuorum> written) {
        WriteQuorum quorum = await(written.exceptionally(_ -> {
            throw AdminException.notStored();
        }));
        return AdminResponses.json(
                quorum == WriteQuorum.EVERY_NODE ? 200 : 202,
                new SecretsReport.Changed(name, uses, quorum == WriteQuorum.EVERY_NODE));
    }
}
