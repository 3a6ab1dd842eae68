package io.weir.config.parse;

import io.weir.config.model.Webhook;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads {@code webhooks}. */
final class WebhookReader {
    private static final int MAX_WEBHOOKS = 20;
    private static final int MAX_SECRETS = 2;

    private WebhookReader() {}

    static List<Webhook> readAll(List<MappingReader> roots) {
        List<Webhook> all = new ArrayList<>();
        for (MappingReader root : roots) {
            all.addAll(root.about("Receivers of events, such as a new key or an exhausted quota. There may be 20.")
                    .items("webhooks", "mappings", (item, path) -> read(root.item(item, path, "a mapping"))));
            if (all.size() > MAX_WEBHOOKS && root.has("webhooks")) {
                root.mistake("webhooks", "has " + all.size() + " receivers", "at most " + MAX_WEBHOOKS);
            }
        }
        return all;
    }

    private static Webhook read(MappingReader fields) {
        Webhook webhook = new Webhook(
                fields.reading().names().declare(NameRegistry.Kind.WEBHOOK, fields.about("The name of the receiver.")),
                fields.about("This URL gets a `POST` for each event. Without it, the events"
                                + " are only [listed](reference/events.md#list-events).")
                        .value("url", ValueTypes.URL),
                fields.about(
                                "The secret with which deliveries are signed. To rotate it,"
                                        + " list the old and the new one, and both will sign.",
                                "required with `url`")
                        .oneOrMore("secret", ValueTypes.SECRET),
                fields.about(
                                "The [types](reference/events.md#types) that the receiver gets, or groups such as"
                                        + " `key.*`. Events are only made of the types that some receiver takes.",
                                "all types")
                        .oneOrMore(
                                "events",
                                ValueType.text(
                                        "type of event",
                                        text -> Optional.of(text)
                                                .filter(_ -> Webhook.TYPES.stream()
                                                        .anyMatch(type -> Webhook.matches(text, type))),
                                        "one of " + String.join(", ", Webhook.TYPES) + ", or a group such as key.*")),
                fields.about(
                                "The certificate authorities with which the receiver is verified, in PEM.",
                                "the system's authorities")
                        .value("trust", ValueTypes.PUBLIC_CONTENT));
        if (!fields.has("url")) {
            if (fields.has("secret") || fields.has("trust")) {
                fields.missing("url", ServerUrls.ANY);
            }
        } else if (!fields.has("secret")
                || fields.isEmptyList("secret")
                || webhook.secrets().size() > MAX_SECRETS) {
            fields.missing("secret", ValueParsers.SECRET + ", or a list of two");
        }
        if (fields.isEmptyList("events")) {
            fields.mistake("events", "is empty", "at least one type, or omit the field");
        }
        fields.end();
        return webhook;
    }
}
