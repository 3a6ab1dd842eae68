package io.weir.node.certificates;

import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The live and staged certificates. Staged ones are visible only under names that the live configuration lacks, so
 * staging can find them without affecting live traffic. Reads and listener calls take no lock.
 */
final class ActiveCertificates {
    private final CopyOnWriteArrayList<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private volatile CertificateSet live = new CertificateSet(Map.of());
    private volatile List<CertificateSet> staged = List.of();

    @Nullable
    CertificateMaterial current(String name) {
        LoadedCertificate held = live.get(name);
        for (int i = 0; held == null && i < staged.size(); i++) {
            held = staged.get(i).get(name);
        }
        return held == null ? null : held.material().orElse(null);
    }

    CertificateSet live() {
        return live;
    }

    /** The live set comes first. */
    synchronized List<CertificateSet> sets() {
        List<CertificateSet> all = new ArrayList<>(staged);
        all.add(0, live);
        return all;
    }

    void onChange(Consumer<String> listener) {
        listeners.add(listener);
    }

    void stage(CertificateSet set) {
        changing(Set.of(), () -> {
            List<CertificateSet> more = new ArrayList<>(staged);
            more.add(set);
            staged = List.copyOf(more);
        });
    }

    void discard(CertificateSet set) {
        changing(Set.of(), () -> remove(set));
    }

    private void remove(CertificateSet set) {
        staged = staged.stream().filter(one -> one != set).toList();
    }

    void activate(CertificateSet set) {
        Set<String> names = new TreeSet<>(set.byName().keySet());
        names.addAll(live.byName().keySet());
        changing(names, () -> {
            for (LoadedCertificate fresh : set.all()) {
                LoadedCertificate old = live.get(fresh.declared().name());
                if (old != null && isUpToDate(old, fresh)) {
                    set.put(old);
                }
            }
            live = set;
            remove(set);
        });
    }

    /** Whether the live certificate is identical to the candidate or was read after it. */
    private static boolean isUpToDate(LoadedCertificate old, LoadedCertificate fresh) {
        return old.declared().equals(fresh.declared())
                && (isSame(old.material(), fresh.material()) || old.since().isAfter(fresh.since()));
    }

    static boolean isSame(Optional<CertificateMaterial> one, Optional<CertificateMaterial> other) {
        return one.isPresent() && other.isPresent() ? isSame(one.get(), other.get()) : one.isEmpty() && other.isEmpty();
    }

    private static boolean isSame(CertificateMaterial one, CertificateMaterial other) {
        return one.chain().equals(other.chain())
                && one.key().equals(other.key())
                && Arrays.equals(one.ocsp(), other.ocsp());
    }

    /** Replaces {@code before} with {@code after}, unless it has been removed. */
    void replace(LoadedCertificate before, LoadedCertificate after) {
        changing(Set.of(before.declared().name()), () -> {
            for (CertificateSet set : sets()) {
                if (before.equals(set.get(before.declared().name()))) {
                    set.put(after);
                }
            }
        });
    }

    private void changing(Set<String> names, Runnable change) {
        List<String> changed = new ArrayList<>();
        synchronized (this) {
            List<@Nullable CertificateMaterial> before = new ArrayList<>();
            names.forEach(name -> before.add(current(name)));
            change.run();
            int i = 0;
            for (String name : names) {
                if (!Objects.equals(current(name), before.get(i++))) {
                    changed.add(name);
                }
            }
        }
        changed.forEach(name -> listeners.forEach(listener -> listener.accept(name)));
    }

    /** The certificates of one configuration, by name. Written under the {@link ActiveCertificates} lock, read without it. */
    static final class CertificateSet {
        private volatile Map<String, LoadedCertificate> byName;

        private final CertificateUses uses;

        CertificateSet(Map<String, LoadedCertificate> byName) {
            this(byName, CertificateUses.of(GatewayConfig.EMPTY));
        }

        CertificateSet(Map<String, LoadedCertificate> byName, CertificateUses uses) {
            this.byName = Map.copyOf(byName);
            this.uses = uses;
        }

        CertificateUses uses() {
            return uses;
        }

        @Nullable
        LoadedCertificate get(String name) {
            return byName.get(name);
        }

        Collection<LoadedCertificate> all() {
            return byName.values();
        }

        Map<String, LoadedCertificate> byName() {
            return byName;
        }

        void put(LoadedCertificate held) {
            Map<String, LoadedCertificate> next = new LinkedHashMap<>(byName);
            next.put(held.declared().name(), held);
            byName = Map.copyOf(next);
        }
    }
}
