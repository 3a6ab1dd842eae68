package io.weir.node.sessions;

import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.sessions.HmacCookieSigner.CookieKey;
import io.weir.node.state.CookieSigner;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ORSetKey;

/**
 * Cookie signing keys in durable distributed data, created by the first node that finds none. If two nodes create one
 * concurrently, both are kept and the newest signs, so no cookie becomes invalid.
 */
public final class CookieKeys {
    /** The node settings make keys with this prefix durable. */
    private static final Key<ORSet<String>> KEY = ORSetKey.create("durable-cookie-keys");

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final int SECRET_BYTES = 32;

    private CookieKeys() {}

    /** Starts following the cluster's keys. Until they are known a fresh key signs, which then becomes one of them. */
    public static CookieSigner start(ActorSystem<?> system) {
        CookieKey own = fresh();
        HmacCookieSigner signer = new HmacCookieSigner(List.of(own));
        ReplicatedValue<ORSet<String>> keys = new ReplicatedValue<>(system, KEY, ORSet.create());
        keys.subscribe(all -> {
            if (!all.isEmpty()) {
                signer.use(all.getElements().stream().map(CookieKey::parse).collect(Collectors.toSet()));
            }
        });
        addIfNone(system, keys, own);
        return signer;
    }

    /** Repeats until a majority has replied. A write that is not confirmed spreads by gossip. */
    private static void addIfNone(ActorSystem<?> system, ReplicatedValue<ORSet<String>> keys, CookieKey own) {
        keys.readMajority().whenComplete((found, failure) -> {
            if (failure != null) {
                system.scheduler().scheduleOnce(RETRY, () -> addIfNone(system, keys, own), system.executionContext());
            } else if (found.isEmpty()) {
                keys.update(all -> all.add(keys.self(), own.text()));
            }
        });
    }

    private static CookieKey fresh() {
        SecureRandom random = new SecureRandom();
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        byte[] id = new byte[6];
        random.nextBytes(id);
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        return new CookieKey(encoder.encodeToString(id), nowSeconds(), encoder.encodeToString(secret));
    }

    private static long nowSeconds() {
        return System.currentTimeMillis() / 1000;
    }
}
