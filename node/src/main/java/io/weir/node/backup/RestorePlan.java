package io.weir.node.backup;

import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminTokens;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.bundle.ContentIndex;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.feature.BackupRules;
import io.weir.node.log.Change;
import io.weir.node.log.Housekeeping;
import io.weir.node.policystate.HeldCredit;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.NetworkCounts;
import io.weir.node.tokens.ClusterTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What a restore changes in the log, apart from the configuration. A set without a rule here becomes that of the backup. Pure. */
final class RestorePlan {
    static final String REVOCATIONS = "revocations";

    private static final String TOKENS = "admin-tokens";
    private static final String VAULT = "vault";

    /** These describe the running nodes, expire within minutes, or are read again from their source. */
    private static final Set<String> TRANSIENT = Set.of(
            "absent",
            "backend-tokens",
            "cut-off",
            "voter-regions",
            "dns",
            "holds",
            "kubernetes-pods",
            "kubernetes-secrets",
            "provider-pauses",
            "purges",
            "registrations",
            "removed",
            ContentIndex.SET,
            ScheduledBackups.SET,
            ScheduledBackups.RESTORES,
            HeldCredit.RECALLS,
            QuotaRows.GRANTS);

    /** Who may join is decided by each cluster. A restore would otherwise revive used invitations and removed nodes. */
    private static final Set<String> ADMISSION = Set.of("invitations", "invited-nodes", "revoked-nodes");

    /** The start of the ids of the vault's records that have the key with which nodes are admitted. */
    private static final String AUTHORITY = "cluster-authority/";

    /** Only missing entries are added: revocations, bans, renewed certificates, issued cookies, current alerts and what has happened since stay. */
    private static final Set<String> ONLY_ADDED =
            Set.of(VAULT, REVOCATIONS, "bans", "alerts", "audit", "cookie-keys", "error-notes");

    /** Additions that the configuration needs: its certificates, and the revocations of its keys. */
    final List<Change> beforeRevision = new ArrayList<>();

    final List<Change> afterRevision = new ArrayList<>();
    /** What is undone of revocations and admin tokens. */
    final List<String> undoneAccess = new ArrayList<>();

    /** Access that stays withdrawn, although the backup has it. */
    final List<String> withheld = new ArrayList<>();

    final List<String> undoneOther = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();

    private final Sealer savedSecret;
    private final Target target;

    /**
     * @param caller keeps its admin token
     * @param accepted has the revoked admin tokens that become valid again
     */
    record Target(Sealer sealer, String caller, AcceptedNames accepted) {}

    /** @param savedSecret the cluster secret in the backup; unavailable if it has none */
    RestorePlan(
            Map<String, Map<String, String>> live,
            Map<String, Map<String, String>> backup,
            Sealer savedSecret,
            Target target) {
        this.savedSecret = savedSecret;
        this.target = target;
        for (String set : union(live, backup)) {
            Map<String, String> now = live.getOrDefault(set, Map.of());
            Map<String, String> saved = backup.getOrDefault(set, Map.of());
            if (!set.equals(LoggedRevision.SET) && !set.equals(NetworkCounts.SET)) {
                planEntries(set, now, saved);
            }
        }
    }

    /** The tokens of nodes belong to their files, and so to one cluster. Counted sheets of release 0.3.0 are in the tables. */
    static boolean isSaved(String set, String id) {
        return !isTransient(set)
                && !ADMISSION.contains(set)
                && !(set.equals(VAULT) && id.startsWith(AUTHORITY))
                && !Housekeeping.SETS.contains(set)
                && !set.startsWith(Change.UNFOLLOWED + "counted-")
                && !(set.equals(TOKENS) && id.startsWith(AdminTokens.NODE_ID));
    }

    /** If so, nodes cannot try the configuration in a dry run. */
    boolean addsToVault() {
        return beforeRevision.stream().anyMatch(change -> change.set().equals(VAULT));
    }

    private void planEntries(String set, Map<String, String> now, Map<String, String> saved) {
        int others = 0;
        for (String id : union(now, saved)) {
            String before = now.getOrDefault(id, "");
            Change change = Change.put(set, id, saved.getOrDefault(id, ""));
            if (!isSaved(set, id) || before.equals(change.text()) || ONLY_ADDED.contains(set) && !before.isEmpty()) {
                continue;
            }
            switch (set) {
                case VAULT -> planRecord(change);
                case REVOCATIONS -> planRevocation(change);
                case TOKENS -> planToken(change, before);
                default -> {
                    afterRevision.add(change);
                    others++;
                }
            }
        }
        if (others > 0 && !ONLY_ADDED.contains(set)) {
            undoneOther.add("reset " + others + (others == 1 ? " entry" : " entries") + " of "
                    + set.replace(Change.UNFOLLOWED, ""));
        }
    }

    private void planRecord(Change change) {
        if (ClusterVault.isReadable(target.sealer, change.id(), change.text())) {
            beforeRevision.add(change);
        } else if (savedSecret.isAvailable() && !target.sealer.isAvailable()) {
            warnings.add(change.id() + " is left out, because this cluster has no secret to encrypt it with:"
                    + " set weir.cluster.secret-file on all nodes, and restore again");
        } else {
            ClusterVault.sealedAnew(savedSecret, target.sealer, change.id(), change.text())
                    .ifPresentOrElse(
                            text -> beforeRevision.add(Change.put(VAULT, change.id(), text)),
                            () -> warnings.add(
                                    change.id() + " is left out, because it is encrypted with another cluster secret:"
                                            + " add that secret to weir.cluster.secret-file on all nodes, and restore again"));
        }
    }

    private void planRevocation(Change change) {
        beforeRevision.add(change);
        undoneAccess.add("revoke " + ClusterRevocations.describe(change.id(), change.text()));
    }

    /** The set also has the times of last use, which are not listed. */
    private void planToken(Change change, String before) {
        Optional<String> returning = ClusterTokens.nameOf(change.text());
        if (before.equals(ClusterTokens.REVOKED)
                && returning.filter(target.accepted::has).isEmpty()) {
            returning.ifPresent(name -> withheld.add("leave the admin token " + name + " revoked"));
            return;
        }
        Optional<String> deleted = ClusterTokens.nameOf(before);
        if (deleted.filter(target.caller::equals).isEmpty()) {
            afterRevision.add(change);
            deleted.ifPresent(name -> undoneAccess.add("delete the admin token " + name));
            returning.ifPresent(name -> undoneAccess.add("make the admin token " + name + " valid again"));
        }
    }

    private static Set<String> union(Map<String, ?> one, Map<String, ?> other) {
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        return keys;
    }

    private static boolean isTransient(String set) {
        return TRANSIENT.contains(set) || BackupRules.ALL.stream().anyMatch(rules -> rules.isTransient(set));
    }
}
