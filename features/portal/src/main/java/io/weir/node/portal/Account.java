package io.weir.node.portal;

import io.weir.config.model.Consumer;
import io.weir.config.model.Consumer.ApiKey;
import io.weir.config.model.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The stored consumer of a customer, and the rules for its changes. The portal's own facts are in {@code metadata.portal}; their names
 * are part of the stored format. Pure: a change returns the next account or throws a {@link Refusal}.
 */
record Account(Consumer consumer) {
    /** Also the group of these consumers. */
    static final String MARK = Consumer.SIGNED_UP_GROUP;

    static final String ISSUER = "issuer";
    static final String SUBJECT = "subject";
    static final String EMAIL = "email";
    static final String EMAIL_VERIFIED = "email-verified";
    static final String NAME = "name";
    static final String COMPANY = "company";
    static final String REQUESTED = "requested";
    static final String REQUESTED_AT = "requested-at";
    static final String REJECTED = "rejected";
    static final String REASON = "reason";
    private static final String UNNAMED = "key";
    private static final int KEY_ID_DIGITS = 16;

    static Account create(String name) {
        return new Account(new Consumer(
                name, List.of(MARK), Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(), List.of()));
    }

    boolean hasContact(String issuer, String subject) {
        return fact(ISSUER).equals(issuer) && fact(SUBJECT).equals(subject);
    }

    /** The owner whom the operator sees. */
    Account withContact(Team.Member owner) {
        return with(ISSUER, owner.issuer())
                .with(SUBJECT, owner.subject())
                .with(NAME, fact(COMPANY).isEmpty() ? owner.name() : fact(COMPANY))
                .with(EMAIL, owner.email())
                .with(EMAIL_VERIFIED, owner.emailVerified() ? "true" : "");
    }

    /** @param name takes the place of the contact's name, unless it is empty */
    Account withCompany(String name) {
        return with(COMPANY, name);
    }

    boolean isInUse() {
        return !plan().isEmpty()
                || !requested().isEmpty()
                || !consumer.apiKeys().isEmpty();
    }

    /** Empty if it is absent. */
    String fact(String name) {
        return consumer.metadata().get(MARK) instanceof Map<?, ?> facts && facts.get(name) instanceof String text
                ? text
                : "";
    }

    boolean isOfPortal() {
        return consumer.name().startsWith(Consumer.SIGNED_UP_PREFIX)
                && !fact(SUBJECT).isEmpty();
    }

    String plan() {
        return consumer.plan().orElse("");
    }

    /** The plan that waits for approval. An operator may also have set it directly. */
    String requested() {
        return fact(REQUESTED).equals(plan()) ? "" : fact(REQUESTED);
    }

    /** Whether an operator has given it a plan that the portal does not offer. */
    boolean isPlanFixed(Predicate<String> fixed) {
        return !plan().isEmpty() && fixed.test(plan());
    }

    /** Choosing the current plan withdraws a request. */
    Account choose(Plan plan, Predicate<String> fixed, Instant now) {
        requireFreeChoice(fixed);
        if (!plan.approval() || plan.name().equals(plan())) {
            return settled().withPlan(plan.name());
        }
        return plan.name().equals(requested())
                ? this
                : settled().with(REQUESTED, plan.name()).with(REQUESTED_AT, now.toString());
    }

    /** Its keys go too, because routes outside of all plans might accept them. */
    Account leave(Predicate<String> fixed) {
        requireFreeChoice(fixed);
        return settled().withPlan("").withKeys(Stream.empty());
    }

    private void requireFreeChoice(Predicate<String> fixed) {
        requireEnabled();
        if (isPlanFixed(fixed)) {
            throw Refusal.forbidden("The operator has set your plan. Please contact them to change it.");
        }
    }

    void requireEnabled() {
        if (consumer.disabled()) {
            throw disabled();
        }
    }

    static Refusal disabled() {
        return Refusal.forbidden("The operator has disabled this account.");
    }

    /** @param plan what the operator has seen, because the customer may have changed the request since */
    Account approve(String plan) {
        requireRequest(plan);
        return settled().withPlan(plan);
    }

    Account reject(String plan, String reason) {
        requireRequest(plan);
        return settled().with(REJECTED, plan).with(REASON, reason);
    }

    private void requireRequest(String plan) {
        if (!requested().equals(plan)) {
            throw Refusal.conflict(
                    requested().isEmpty()
                            ? "No sign-up of this consumer waits for approval."
                            : "The consumer has requested the plan \"" + requested() + "\".");
        }
    }

    private Account settled() {
        return with(REQUESTED, "").with(REQUESTED_AT, "").with(REJECTED, "").with(REASON, "");
    }

    static String id(ApiKey key) {
        return key.sha256().substring(0, KEY_ID_DIGITS);
    }

    static boolean isExpired(ApiKey key, Instant now) {
        return key.expires().filter(end -> !now.isBefore(end)).isPresent();
    }

    ApiKey key(String id) {
        return consumer.apiKeys().stream()
                .filter(key -> id(key).equals(id))
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("You have no such key."));
    }

    /** @param name empty to have one chosen */
    Account addKey(String name, String sha256, int max, Instant now) {
        Account current = withoutExpired(now);
        if (current.hasKey(name)) {
            throw Refusal.conflict("You have a key with this name. Choose another one.");
        }
        String free = name.isEmpty() ? freeName(UNNAMED) : name;
        return current.plus(new ApiKey(sha256, Optional.of(free), Optional.empty(), Optional.empty(), List.of()), max);
    }

    /** The new key has the scopes of the old one, which works until {@code now + overlap}. */
    Account rotateKey(String id, String sha256, Duration overlap, int max, Instant now) {
        ApiKey old = key(id);
        if (!isRotatable(old, now)) {
            throw Refusal.conflict("This key has an end already, or is not valid yet. Make a new key instead.");
        }

        String name = freeName(old.name().orElse(UNNAMED).replaceFirst("\\.\\d+$", ""));
        return endKeys(List.of(old), now.plus(overlap))
                .withoutExpired(now)
                .plus(new ApiKey(sha256, Optional.of(name), Optional.empty(), Optional.empty(), old.scopes()), max);
    }

    /** None of these keys works after that time. */
    Account endKeys(List<ApiKey> keys, Instant end) {
        return withKeys(consumer.apiKeys().stream().flatMap(key -> {
            if (!keys.contains(key) || isExpired(key, end)) {
                return Stream.of(key);
            }
            return key.notBefore().filter(start -> !start.isBefore(end)).isPresent()
                    ? Stream.empty()
                    : Stream.of(new ApiKey(key.sha256(), key.name(), key.notBefore(), Optional.of(end), key.scopes()));
        }));
    }

    static boolean isRotatable(ApiKey key, Instant now) {
        return key.expires().isEmpty()
                && key.notBefore().filter(start -> !start.isBefore(now)).isEmpty();
    }

    /** Also allowed while the account is disabled, because the key may have leaked. */
    Account deleteKey(String id) {
        ApiKey gone = key(id);
        return withKeys(consumer.apiKeys().stream().filter(key -> !key.equals(gone)));
    }

    /** Keys that expire have as many places again, so that each key can be rotated. */
    private Account plus(ApiKey key, int max) {
        requireEnabled();
        if (plan().isEmpty()) {
            throw Refusal.conflict("You need a plan before you can make a key.");
        }
        List<ApiKey> keys = consumer.apiKeys();
        if (keys.size() >= 2 * max
                || keys.stream().filter(one -> one.expires().isEmpty()).count() >= max) {
            throw Refusal.conflict("You can have " + max + " keys, and as many that expire. Delete one first.");
        }
        return withKeys(Stream.concat(keys.stream(), Stream.of(key)));
    }

    private boolean hasKey(String name) {
        return consumer.apiKeys().stream().anyMatch(key -> key.id().equals(name));
    }

    private String freeName(String base) {
        String name = base;
        for (int number = 2; hasKey(name); number++) {
            name = base + "." + number;
        }
        return name;
    }

    private Account withoutExpired(Instant now) {
        return withKeys(consumer.apiKeys().stream().filter(key -> !isExpired(key, now)));
    }

    private Account withKeys(Stream<ApiKey> keys) {
        return new Account(consumer.withApiKeys(keys.toList()));
    }

    private Account withPlan(String plan) {
        return copy(plan, consumer.metadata());
    }

    /** An empty value removes the fact. */
    private Account with(String fact, String value) {
        Map<Object, Object> facts = new LinkedHashMap<>();
        if (consumer.metadata().get(MARK) instanceof Map<?, ?> before) {
            facts.putAll(before);
        }
        facts.compute(fact, (_, _) -> value.isEmpty() ? null : value);
        Map<String, Object> metadata = new LinkedHashMap<>(consumer.metadata());
        metadata.put(MARK, facts);
        return copy(plan(), metadata);
    }

    private Account copy(String plan, Map<String, Object> metadata) {
        return new Account(new Consumer(
                consumer.name(),
                consumer.groups(),
                Optional.of(plan).filter(name -> !name.isEmpty()),
                consumer.apiKeys(),
                consumer.basic(),
                consumer.tokens(),
                consumer.certificates(),
                consumer.signatureKeys(),
                consumer.externalId(),
                consumer.disabled(),
                metadata));
    }
}
