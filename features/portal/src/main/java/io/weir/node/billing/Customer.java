package io.weir.node.billing;

import io.weir.config.model.Consumer;
import io.weir.config.model.Contact;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.log.Row;

/**
 * What a bill needs of a consumer. The names of the fields are stored.
 *
 * @param key see {@link Consumer#key}
 * @param plan empty if it has none, or is disabled
 */
record Customer(String key, String plan, String name, String email, String externalId) {
    /** Part of the stored format: ends the key of a {@link #signUpRow}. */
    static final String SIGNED_UP = "\0";

    static Customer of(Consumer consumer) {
        Contact contact = Contact.of(consumer);
        return new Customer(
                consumer.key(),
                consumer.disabled() ? "" : consumer.plan().orElse(""),
                contact.name(),
                contact.email(),
                consumer.externalId().orElse(""));
    }

    static Customer unknown(String key) {
        return new Customer(key, "", "", "", "");
    }

    Customer withoutPlan() {
        return new Customer(key, "", name, email, externalId);
    }

    /** A customer of a portal that was deleted has the same key when it signs up again, but has lost its external id. */
    Customer completedBy(Customer deleted) {
        return externalId.isEmpty() ? new Customer(key, plan, name, email, deleted.externalId) : this;
    }

    /** Has the contact of a customer with a plan. It is apart from {@link #row}, so that the external id of a deleted one stays. */
    Row signUpRow() {
        return new Row(Ledger.key(ConsumerKeys.inRow(key) + SIGNED_UP), Ledger.json(withoutPlan()));
    }

    Row row() {
        return new Row(Ledger.key(ConsumerKeys.inRow(key)), Ledger.json(this));
    }
}
