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
            all.addAll(root.items("webhooks", "mappings", (item, path) -> read(root.item(item, path, "a mapping"))));
            if (all.size() > MAX_WEBHOOKS && root.has("webhooks")) {
                root.mistake("webhooks", "has " + all.size() + " receivers", "at most " + MAX_WEBHOOKS);
            }
        }
        return all;
    }

    private static Webhook read(MappingReader fields) {
        Webhook webhook = new Webhook(
                fields.reading().names().declare(NameRegistry.Kind.WEBHOOK, fields),
                fields.value("url", ServerUrls::any, ServerUrls.ANY),
                fields.oneOrMore("secret", ValueParsers.SECRET, ValueParsers::secretRef),
                fields.oneOrMore(
                        "events",
                        "one of " + String.join(", ", Webhook.TYPES) + ", or a group such as key.*",
                        text -> Optional.of(text)
                                .filter(any -> Webhook.TYPES.stream().anyMatch(type -> Webhook.matches(text, type)))),
                fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET));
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
