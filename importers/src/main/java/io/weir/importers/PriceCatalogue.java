package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The public price list of LiteLLM ({@code model_prices_and_context_window.json}) or of models.dev ({@code api.json}). Both are in USD. */
final class PriceCatalogue {
    static final String CURRENCY = "USD";

    private static final List<String> USUAL_PROVIDERS = List.of("openai", "anthropic", "gemini");

    /** By their names at models.dev, where those differ from LiteLLM's. */
    private static final Map<String, String> PROVIDERS = Map.of(
            "google", "gemini",
            "togetherai", "together_ai",
            "fireworks-ai", "fireworks_ai",
            "moonshotai", "moonshot",
            "alibaba", "dashscope",
            "nvidia", "nvidia_nim",
            "text-completion-openai", "openai",
            "cohere_chat", "cohere",
            "azure_text", "azure");

    /** The quality, width and height of an image, and its model. */
    private static final Pattern VARIANT = Pattern.compile("(?:(\\w+)/)?(\\d{1,5})-x-(\\d{1,5})/(.+)");

    private static final String USED_MODES = "|chat|completion|responses|embedding|moderation|image_\\w+|audio_\\w+";

    /** By provider, and by the name that the provider has for a model. */
    private final Map<String, Map<String, Statement>> models = new TreeMap<>();

    private final Map<List<String>, Map<String, BigDecimal>> images = new HashMap<>();
    private final boolean ofModelsDev;

    /** @throws IOException if it is no such list */
    PriceCatalogue(Statement root) throws IOException {
        ofModelsDev = root.children.stream()
                .anyMatch(provider -> !provider.child("models").children.isEmpty());
        for (Statement entry : root.children) {
            if (ofModelsDev) {
                entry.child("models").children.forEach(model -> of(entry.name).put(model.name, model));
            } else if (entry.child("litellm_provider").value().matches("[\\w.-]+")) {
                addOfLitellm(entry);
            }
        }
        if (models.isEmpty()) {
            throw new IOException(
                    root.place
                            + ": is no list of prices (expected LiteLLM's model_prices_and_context_window.json, or api.json of models.dev)");
        }
    }

    private static String canonical(String provider) {
        return PROVIDERS.getOrDefault(provider, provider);
    }

    private Map<String, Statement> of(String provider) {
        return models.computeIfAbsent(canonical(provider), _ -> new LinkedHashMap<>());
    }

    private void addOfLitellm(Statement entry) {
        String provider = canonical(entry.child("litellm_provider").value());
        String name = entry.name.startsWith(provider + "/") ? entry.name.substring(provider.length() + 1) : entry.name;
        Matcher variant = VARIANT.matcher(name);
        if (!variant.matches()) {
            of(provider).putIfAbsent(name, entry);
            return;
        }
        // For these, the price of a pixel has more than six decimals.
        BigDecimal pixels = new BigDecimal(variant.group(2)).multiply(new BigDecimal(variant.group(3)));
        Stream.concat(
                        Stream.of("input_cost_per_image", "output_cost_per_image")
                                .flatMap(field -> PriceFields.number(entry.child(field), 0).stream()),
                        PriceFields.number(entry.child("input_cost_per_pixel"), 9)
                                .map(each ->
                                        each.multiply(pixels).movePointLeft(9).setScale(4, RoundingMode.HALF_UP))
                                .stream())
                .filter(price -> price.signum() > 0)
                .findFirst()
                .ifPresent(price -> {
                    String size = "/" + variant.group(2) + "x" + variant.group(3);
                    String quality = Objects.requireNonNullElse(variant.group(1), "standard");
                    Map<String, BigDecimal> prices =
                            images.computeIfAbsent(List.of(provider, variant.group(4)), _ -> new TreeMap<>());
                    prices.put(quality + size, price);
                    if (quality.matches("standard|hd") && size.equals("/1024x1024")) { // their default size
                        prices.put(quality + "/auto", price);
                    }
                    if (quality.equals("standard")) { // the default of those models that have it
                        prices.put("auto" + size, price);
                        if (size.equals("/1024x1024")) {
                            prices.put("auto/auto", price);
                        }
                    }
                });
    }

    /** Empty if the catalogue has no such price. */
    Map<String, Object> find(String provider, String model) {
        Statement entry = models.getOrDefault(canonical(provider), Map.of()).get(model);
        if (entry == null || !entry.child("mode").value().matches(USED_MODES)) {
            return Map.of();
        }
        return ofModelsDev
                ? PriceFields.ofModelsDev(entry)
                : PriceFields.ofLitellm(entry, images.getOrDefault(List.of(canonical(provider), model), Map.of()));
    }

    /** The names that can be in {@code prices}. */
    List<String> names(String provider) {
        return models.getOrDefault(canonical(provider), Map.of()).keySet().stream()
                .filter(name -> name.matches("[!-)+-~]{1,200}"))
                .sorted()
                .toList();
    }

    /** Makes a budget without a ceiling that has the chosen prices. Afterwards the root has only the chosen models. */
    void convert(Draft draft, Statement root, ImportOptions.Prices choice) throws IOException {
        Map<String, Object> prices = map();
        Map<String, String> providerOf = new HashMap<>();
        root.children.clear();
        for (String provider : providers(choice.providers())) {
            for (String name : names(provider)) {
                if (!choice.includes(name)) {
                    continue;
                }
                Statement entry = Objects.requireNonNull(of(provider).get(name)).takenWhole();
                Map<String, Object> price = find(provider, name);
                root.children.add(entry);
                if (price.isEmpty()) {
                    entry.notNeeded("it has no price for an operation that a budget counts");
                } else if (prices.putIfAbsent(name, price) == null) {
                    providerOf.put(name, provider);
                } else if (!price.equals(prices.get(name))) {
                    entry.differs("the price of " + providerOf.get(name) + " applies to this name");
                }
            }
        }
        if (prices.isEmpty()) {
            throw new IOException(
                    root.place + ": has no price for the chosen models (expected other --provider or --model)");
        }
        draft.setDefault("currency", CURRENCY);
        draft.add(
                "policies",
                "prices",
                root,
                map("budget", map("key", "all", "amount", "unlimited", "per", "month", "prices", prices)));
        draft.advise("The policy prices has " + prices.size() + " models of "
                + String.join(", ", new TreeSet<>(providerOf.values())) + ", in " + CURRENCY
                + ". Compare those that you use with the provider's own list.");
    }

    private List<String> providers(List<String> chosen) throws IOException {
        for (String provider : chosen) {
            if (!models.containsKey(canonical(provider))) {
                throw new IOException("--provider is '" + provider + "' (expected one of "
                        + String.join(", ", models.keySet()) + ")");
            }
        }
        return (chosen.isEmpty() ? USUAL_PROVIDERS : chosen)
                .stream().map(PriceCatalogue::canonical).distinct().toList();
    }
}
