package io.weir.kubernetes;

import io.weir.config.controller.Controller;
import io.weir.config.parse.ParseResult;
import io.weir.kubernetes.translate.Item;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import io.weir.kubernetes.translate.Translation;
import io.weir.protocol.json.JsonFactories;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamContext;

/** The items that the cluster has rejected, which the translation leaves out. Confined to one thread. */
final class Rejections {
    private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);
    private static final Pattern PLACE =
            Pattern.compile("(listener|certificate|upstream|route) ([^ :]+): (.*)", Pattern.DOTALL);
    private static final Pattern POLICY = Pattern.compile("policy ([^ :]+): (.*)", Pattern.DOTALL);
    private static final Pattern MISSING = Pattern.compile("there is no (upstream|policy) \"([^\"]+)\"");
    private static final String NO_ENGINE = "ModSecurity cannot be loaded";
    private static final Pattern SECRET = Pattern.compile("secret:[A-Za-z0-9._/@:-]*[A-Za-z0-9]");

    private final Map<Item, Rejection> rejected = new HashMap<>();

    /** Policies that are left out on trial, for a reason that names no item. The last one is to blame if the reason goes away. */
    private final List<Item> suspects = new ArrayList<>();

    private String unexplained = "";

    /** @param inputs the versions of the objects that the item was made of */
    private record Rejection(String reason, Map<ObjectKey, Optional<Resource>> inputs) {}

    /** An item of a part, which has one on each line. */
    record Line(int number, Item item, String text) {}

    Map<Item, String> reasons() {
        return rejected.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().reason));
    }

    /** Forgets the items whose objects have changed. */
    void expire(Function<ObjectKey, Optional<Resource>> objects) {
        rejected.values()
                .removeIf(rejection -> rejection.inputs.entrySet().stream()
                        .anyMatch(input -> !input.getValue().equals(version(objects, input.getKey()))));
    }

    /** An address may become free, and a certificate valid, without a change of any object. */
    void retryAll() {
        rejected.clear();
        suspects.clear();
    }

    boolean isEmpty() {
        return rejected.isEmpty();
    }

    /** Returns whether the part has to be translated again, because suspects were innocent. */
    boolean accepted() {
        boolean released = suspects.size() > 1;
        suspects.subList(0, Math.max(0, suspects.size() - 1)).forEach(rejected::remove);
        suspects.clear();
        return released;
    }

    /** Returns whether an item was found to leave out. */
    boolean blame(
            List<ParseResult.Mistake> mistakes,
            Translation translation,
            Function<ObjectKey, Optional<Resource>> objects) {
        Map<Integer, Line> lines =
                lines(translation.part()).stream().collect(Collectors.toMap(Line::number, line -> line));
        boolean found = false;
        for (ParseResult.Mistake mistake : mistakes) {
            Line line = mistake.file().equals(Controller.PART) ? lines.get(mistake.line()) : null;
            Matcher missing = MISSING.matcher(mistake.message());
            if (!mistake.file().equals(Controller.PART) && missing.lookingAt()) {
                Item item = new Item(missing.group(1).equals("policy") ? "policies" : "upstreams", missing.group(2));
                found |= rejected.putIfAbsent(item.missing(), new Rejection(mistake.message(), Map.of())) == null;
                LOG.warn(
                        "the part {} names {}, which no Kubernetes object provides any longer; its routes respond with 503",
                        mistake.file(),
                        item.name());
            } else if (line != null) {
                found |= reject(
                        line.item,
                        mistake.path().replaceFirst("^[^.]*\\.?", "").replaceFirst(".+", "$0: ") + mistake.message(),
                        translation,
                        objects);
            }
        }
        return found;
    }

    /**
     * The same for the reason of a node.
     *
     * @param live the part that the nodes have accepted
     */
    boolean blame(
            String reason, String live, Translation translation, Function<ObjectKey, Optional<Resource>> objects) {
        if (!reason.equals(unexplained)) {
            accepted();
        }
        List<Line> lines = lines(translation.part());
        Matcher place = PLACE.matcher(reason);
        if (place.matches()) {
            Item item = new Item(place.group(1) + "s", place.group(2));
            return lines.stream().anyMatch(line -> line.item.equals(item))
                    && reject(item, place.group(3), translation, objects);
        }
        Set<String> unchanged = lines(live).stream()
                .filter(line -> line.item.section().equals("policies"))
                .map(Line::text)
                .collect(Collectors.toSet());
        boolean found = false;
        // Before the search for secrets, because the reason can quote a namespace's own text.
        Matcher policy = POLICY.matcher(reason);
        if (policy.matches()) {
            Item named = new Item("policies", policy.group(1));
            for (Line line : lines) {
                // An attempt for each firewall would delay all other changes.
                boolean failsAlike = policy.group(2).startsWith(NO_ENGINE)
                        && line.text.contains("\"waf\":{")
                        && !unchanged.contains(line.text);
                found |= (line.item.equals(named) || failsAlike)
                        && reject(line.item, policy.group(2), translation, objects);
            }
            return found;
        }
        Matcher secret = SECRET.matcher(reason);
        if (secret.find()) {
            for (Line line : lines) {
                found |= line.text.contains(secret.group() + '"') && reject(line.item, reason, translation, objects);
            }
            return found;
        }
        unexplained = reason;

        for (Line line : lines) {
            if (line.item.section().equals("policies")
                    && !unchanged.contains(line.text)
                    && reject(line.item, reason, translation, objects)) {
                suspects.add(line.item);
                return true;
            }
        }
        suspects.forEach(rejected::remove);
        suspects.clear();
        return false;
    }

    private boolean reject(
            Item item, String reason, Translation translation, Function<ObjectKey, Optional<Resource>> objects) {
        Map<ObjectKey, Optional<Resource>> inputs = new HashMap<>();
        Optional<ObjectKey> origin = translation.origin(item);
        origin.ifPresent(key -> inputs.put(key, version(objects, key)));
        translation.needed().stream()
                .filter(key -> key.kind() != Kind.SERVICE && reason.contains(key.namespace() + "/" + key.name() + "/"))
                .forEach(key -> inputs.put(key, version(objects, key)));
        boolean isNew = rejected.putIfAbsent(item, new Rejection(reason, inputs)) == null;
        if (isNew) {
            LOG.warn(
                    "{} of {} is left out: {}",
                    item.name(),
                    origin.map(Object::toString).orElse(item.section()),
                    reason);
        }
        return isNew;
    }

    /** Does not change with the status. */
    private static Optional<Resource> version(Function<ObjectKey, Optional<Resource>> objects, ObjectKey key) {
        return objects.apply(key).map(Resource::withoutStatus);
    }

    static List<Line> lines(String part) {
        List<Line> lines = new ArrayList<>();
        try (JsonParser parser = JsonFactories.PLAIN.createParser(ObjectReadContext.empty(), part.toCharArray())) {
            while (parser.nextToken() != null) {
                TokenStreamContext list = parser.streamReadContext().getParent();
                if (parser.currentToken() == JsonToken.START_OBJECT && list.inArray()) {
                    String section = list.getParent().currentName();
                    int number = parser.currentTokenLocation().getLineNr();
                    int start = (int) parser.currentTokenLocation().getCharOffset();
                    String name = "";
                    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                        parser.nextToken();
                        name = parser.currentName().equals("name") ? parser.getString() : name;
                        parser.skipChildren();
                    }
                    lines.add(new Line(
                            number,
                            new Item(section, name),
                            part.substring(
                                    start, (int) parser.currentTokenLocation().getCharOffset() + 1)));
                }
            }
        } catch (JacksonException _) {
            return List.of(); // an operator has replaced the part
        }
        return lines;
    }
}
