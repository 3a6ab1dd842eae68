package io.weir.node.upgrade;

import static io.weir.node.upgrade.StoredData.ISSUER;
import static io.weir.node.upgrade.StoredData.OTHER_ISSUER;
import static io.weir.node.upgrade.StoredData.bearer;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The kinds of callers that have counts, money and bans in the stored data from release 0.7.0 on. Each has other numbers, so that a mix-up
 * shows.
 */
enum StoredCaller {
    /** The subject of a token, and no consumer. It can have no plan, and so no bill. */
    SAM(1),
    /** The same, with tokens of two issuers. */
    KIM(2),
    /** A configured consumer with a key, and with another subject in its {@code jwt}. */
    INES(3),
    /** A configured consumer without credentials, whose name is the subject. */
    OLGA(4),
    /** A stored consumer with a key, and with another subject in its {@code jwt}. */
    PAUL(5),
    /** A stored consumer without credentials, whose name is the subject. */
    QUINN(6);

    /** In one {@link #round}. Its top-up is ten times as much. */
    final int requests;

    StoredCaller(int requests) {
        this.requests = requests;
    }

    /** Its name as a consumer or a subject. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A header for each of its credentials. */
    List<String> credentials() throws GeneralSecurityException {
        return switch (this) {
            case SAM, OLGA, QUINN -> List.of(bearer(ISSUER, word()));
            case KIM -> List.of(bearer(ISSUER, word()), bearer(OTHER_ISSUER, word()));
            case INES, PAUL -> List.of(bearer(ISSUER, word() + "-client"), "X-Key: " + word() + "-key");
        };
    }

    /** The headers of the requests that it sends to a route in one round. The credentials take turns. */
    List<String> round() throws GeneralSecurityException {
        List<String> credentials = credentials();
        List<String> headers = new ArrayList<>();
        for (int i = 0; i < requests; i++) {
            headers.add(credentials.get(i % credentials.size()));
        }
        return headers;
    }

    /** The body of its only top-up. */
    String topUp() {
        return "{\"key\":\"%s\",\"amount\":\"%d\",\"id\":\"paid-by-%s\"}".formatted(word(), 10 * requests, word());
    }

    /** The path for its top-ups. */
    String topUps() {
        return "/v1/budgets/" + budgets().getFirst() + "/top-ups";
    }

    /** {@code wallet} counts by consumer, and takes top-ups only for those. So other subjects also use one that counts by {@code claim:sub}. */
    List<String> budgets() {
        return isConsumer() ? List.of("wallet") : List.of("credit", "wallet");
    }

    boolean isConsumer() {
        return this != SAM && this != KIM;
    }
}
