package io.weir.config.parse;

import io.weir.config.model.RewritePolicy.TemplateEdits;
import io.weir.config.model.Template;
import io.weir.config.parse.EditedHead.How;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads {@code { remove: [NAME], rename: {OLD: NEW}, set: {NAME: TEMPLATE}, add: {NAME: TEMPLATE} }}. */
final class TemplateEditsReader {
    private static final String EDITS = "a mapping with remove, rename, set and add";
    private static final String PARAMETER = "a query parameter's name";

    private final Fields fields;

    /** Null when editing a query. */
    private final @Nullable EditedHead head;

    private TemplateEditsReader(Fields fields, @Nullable EditedHead head) {
        this.fields = fields;
        this.head = head;
    }

    static TemplateEdits requestFields(Fields parent) {
        return read(parent, "headers", EditedHead.REQUEST);
    }

    static TemplateEdits answerFields(Fields parent) {
        return read(parent, "headers", EditedHead.BACKENDS_ANSWER);
    }

    static TemplateEdits query(Fields parent) {
        return read(parent, "query", null);
    }

    private static TemplateEdits read(Fields parent, String field, @Nullable EditedHead head) {
        return parent.child(field, EDITS)
                .map(child -> new TemplateEditsReader(child, head).edits())
                .orElse(TemplateEdits.NONE);
    }

    private TemplateEdits edits() {
        List<String> remove = head == null ? fields.words("remove", PARAMETER, Terms::queryName) : head.removed(fields);
        TemplateEdits edits =
                new TemplateEdits(remove, renamed(), templates("set", How.SET), templates("add", How.ADD));
        fields.end();
        return edits;
    }

    private String names() {
        return head == null ? PARAMETER : EditedHead.NAME;
    }

    private Optional<String> name(String text) {
        return head == null ? Terms.queryName(text) : Terms.field(text);
    }

    private boolean mayEdit(How how, String name, Place place) {
        return head == null || head.allows(how, name, mistakes(), place);
    }

    /** Header names are case-insensitive; parameter names are not. */
    private String plain(String name) {
        return head == null ? name : name.toLowerCase(Locale.ROOT);
    }

    private Map<String, String> renamed() {
        Map<String, String> renamed = new LinkedHashMap<>();
        Map<String, String> seen = new TreeMap<>();
        List<String> targets = new ArrayList<>();
        fields.pairs("rename", "a mapping of old names to new ones", (name, value, place) -> {
            if (isGood(How.RENAME, name, place) && isNew(name, seen, place)) {
                if (name(value).isEmpty()) {
                    mistakes().add(place, "is renamed to an invalid name", names());
                } else if (head == EditedHead.REQUEST && plain(name).equals("cookie")) {
                    mistakes().add(place, "contains the gateway's own cookies; it cannot be renamed", "");
                } else if (plain(name).equals(plain(value)) || targets.contains(plain(value))) {
                    mistakes()
                            .add(
                                    place,
                                    "is renamed to a name that is taken",
                                    "unique new names that differ from the old ones");
                } else if (mayEdit(How.RENAME, value, place)) {
                    targets.add(plain(value));
                    renamed.put(name, value);
                }
            }
        });
        return renamed;
    }

    private Map<String, Template> templates(String field, How how) {
        Map<String, Template> templates = new LinkedHashMap<>();
        Map<String, String> seen = new TreeMap<>();
        fields.pairs(field, "a mapping of names to values", (name, value, place) -> {
            if (isGood(how, name, place) && isNew(name, seen, place)) {
                TemplateReader.read(mistakes(), place, value, head == EditedHead.BACKENDS_ANSWER)
                        .filter(template -> lands(template, place))
                        .ifPresent(template -> templates.put(name, template));
            }
        });
        return templates;
    }

    private boolean isGood(How how, String name, Place place) {
        if (name(name).isEmpty()) {
            mistakes().add(place, "is not a name that can be edited", names());
            return false;
        }
        return mayEdit(how, name, place);
    }

    private boolean isNew(String name, Map<String, String> seen, Place place) {
        if (seen.putIfAbsent(plain(name), name) != null) {
            mistakes().add(place, "appears twice (header names ignore case)", "each header once");
            return false;
        }
        return true;
    }

    /** The literal parts must be valid in a header value. */
    private boolean lands(Template template, Place place) {
        boolean good = head == null
                || Terms.fieldValue(filled(template, UnaryOperator.identity())).isPresent();
        if (!good) {
            mistakes().add(place, "has an invalid header value", Terms.VALUE);
        }
        return good;
    }

    /** With a letter for each variable, and once more with its default. */
    static String filled(Template template, UnaryOperator<String> otherwise) {
        StringBuilder text = new StringBuilder();
        for (Template.Part part : template.parts()) {
            if (part instanceof Template.Text plain) {
                text.append(plain.text());
            } else if (part instanceof Template.Filled filled) {
                text.append('x');
                filled.otherwise().map(otherwise).ifPresent(text::append);
            }
        }
        return text.toString();
    }

    private Mistakes mistakes() {
        return fields.mistakes();
    }
}
