package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An item of LiteLLM's {@code model_list}: one model at one provider.
 *
 * @param group the name that clients ask for
 * @param model its name at the provider
 * @param upstream the fields of its upstream
 */
record LitellmDeployment(
        Statement origin,
        String group,
        String provider,
        String model,
        String basePath,
        Map<String, Object> upstream,
        int order) {
    private static final String FROM_ENVIRONMENT = "os.environ/";
    private static final Pattern URL =
            Pattern.compile("(https?)://([\\w.-]+|\\[[0-9a-fA-F:]+])(?::(\\d{1,5}))?(/[^?#]*)?");

    /** @param url of its API in OpenAI's format; empty if each installation has its own */
    private record Provider(String url, String keyVariable) {}

    private static final Map<String, Provider> PROVIDERS = Map.ofEntries(
            Map.entry("openai", new Provider("https://api.openai.com/v1", "OPENAI_API_KEY")),
            Map.entry("anthropic", new Provider("https://api.anthropic.com/v1", "ANTHROPIC_API_KEY")),
            Map.entry("azure", new Provider("", "AZURE_API_KEY")),
            Map.entry("azure_ai", new Provider("", "AZURE_AI_API_KEY")),
            Map.entry(
                    "gemini",
                    new Provider("https://generativelanguage.googleapis.com/v1beta/openai", "GEMINI_API_KEY")),
            Map.entry("mistral", new Provider("https://api.mistral.ai/v1", "MISTRAL_API_KEY")),
            Map.entry("groq", new Provider("https://api.groq.com/openai/v1", "GROQ_API_KEY")),
            Map.entry("deepseek", new Provider("https://api.deepseek.com/v1", "DEEPSEEK_API_KEY")),
            Map.entry("xai", new Provider("https://api.x.ai/v1", "XAI_API_KEY")),
            Map.entry("openrouter", new Provider("https://openrouter.ai/api/v1", "OPENROUTER_API_KEY")),
            Map.entry("together_ai", new Provider("https://api.together.xyz/v1", "TOGETHERAI_API_KEY")),
            Map.entry("fireworks_ai", new Provider("https://api.fireworks.ai/inference/v1", "FIREWORKS_AI_API_KEY")),
            Map.entry("cerebras", new Provider("https://api.cerebras.ai/v1", "CEREBRAS_API_KEY")),
            Map.entry("perplexity", new Provider("https://api.perplexity.ai", "PERPLEXITYAI_API_KEY")),
            Map.entry("sambanova", new Provider("https://api.sambanova.ai/v1", "SAMBANOVA_API_KEY")),
            Map.entry("deepinfra", new Provider("https://api.deepinfra.com/v1/openai", "DEEPINFRA_API_KEY")),
            Map.entry("nvidia_nim", new Provider("https://integrate.api.nvidia.com/v1", "NVIDIA_NIM_API_KEY")),
            Map.entry("moonshot", new Provider("https://api.moonshot.ai/v1", "MOONSHOT_API_KEY")),
            Map.entry(
                    "dashscope",
                    new Provider("https://dashscope-intl.aliyuncs.com/compatible-mode/v1", "DASHSCOPE_API_KEY")),
            Map.entry("cohere", new Provider("https://api.cohere.ai/compatibility/v1", "COHERE_API_KEY")),
            Map.entry("litellm_proxy", new Provider("", "LITELLM_PROXY_API_KEY")),
            Map.entry("ollama", new Provider("http://localhost:11434", "")),
            Map.entry("lm_studio", new Provider("http://localhost:1234/v1", "")),
            Map.entry("hosted_vllm", new Provider("", "")));

    private static final Map<String, String> ALIASES = Map.of(
            "text-completion-openai", "openai",
            "custom_openai", "openai",
            "openai_like", "openai",
            "ollama_chat", "ollama",
            "cohere_chat", "cohere",
            "vllm", "hosted_vllm");

    /** Reads the items of one file. */
    static final class Reader {
        private final Statement root;
        private final Function<String, Optional<String>> environment;
        private final String timeout;

        /** The variables that stand for keys which the file has in plain text. */
        private final Map<String, String> variables = new HashMap<>();

        /** @param timeout for deployments without their own, in seconds */
        Reader(Statement root, Function<String, Optional<String>> environment, String timeout) {
            this.root = root;
            this.environment = environment;
            this.timeout = timeout;
        }

        /** Empty if it cannot be converted. The item then has the reason. */
        Optional<LitellmDeployment> read(Statement item) {
            Statement params = item.child("litellm_params").taken();
            String group = item.text("model_name", "");
            Optional<String> written = value(params.child("model").taken());
            String full = written.orElse("");
            String prefix = params.text(
                    "custom_llm_provider",
                    full.contains("/") ? full.substring(0, full.indexOf('/')) : providerOf(full));
            String name = ALIASES.getOrDefault(prefix, prefix);
            String model = full.replaceFirst("^" + Pattern.quote(prefix) + "/(responses/|gpt5_series/|o_series/)?", "");
            Provider provider = PROVIDERS.get(name);
            if (!group.matches("\\*|[!-)+-~]{1,200}\\*?")) {
                return leaveOut(item, group, "Weir's names of models have no spaces, and a star only at their end");
            }
            if (written.isEmpty()
                    || !model.matches(group.endsWith("*") ? "\\*|[!-)+-~]{1,200}\\*?" : "[!-)+-~]{1,200}")) {
                return leaveOut(
                        item,
                        group,
                        "litellm_params.model names no model"
                                + (written.isEmpty() ? "; set its variable, and use --env" : ""));
            }
            if (provider == null) {
                return leaveOut(
                        item,
                        group,
                        name.isEmpty()
                                ? "its provider is not known; write it as PROVIDER/MODEL"
                                : "Weir does not translate to the API of " + name
                                        + "; if that has an endpoint in OpenAI's format, write it as openai/MODEL with api_base");
            }
            Optional<String> obstacle = obstacle(item, params);
            if (obstacle.isPresent()) {
                return leaveOut(item, group, obstacle.get());
            }
            Statement base = address(params);
            List<String> baseVariables = baseVariables(name);
            Optional<String> url = base.isPresent()
                    ? value(base)
                    : baseVariables.stream()
                            .flatMap(variable -> variable(variable).stream())
                            .filter(own -> !own.isEmpty())
                            .findFirst();
            if (!base.isPresent() && url.isEmpty() && !provider.url.isEmpty()) {
                url = Optional.of(provider.url);
                item.differs("requests go to " + provider.url + "; if LiteLLM runs with "
                        + String.join(" or ", baseVariables) + ", set it, and use --env");
            }
            Matcher parts = URL.matcher(url.orElse(""));
            if (!parts.matches()) {
                return leaveOut(
                        item,
                        group,
                        base.value().startsWith(FROM_ENVIRONMENT) && url.isEmpty()
                                ? "set " + base.value().substring(FROM_ENVIRONMENT.length()) + ", and use --env"
                                : url.isEmpty()
                                        ? "api_base is missing"
                                        : "api_base must be a URL without a query, a user or a password");
            }
            boolean secure = parts.group(1).equals("https");
            Map<String, Object> upstream = map(
                    "endpoints",
                    List.of(parts.group(2) + ":" + Objects.requireNonNullElse(parts.group(3), secure ? "443" : "80")),
                    "host",
                    "endpoint");
            if (secure) {
                upstream.put("tls", Map.of());
            }
            String seconds = Draft.duration(
                    params.text("timeout", timeout).replaceFirst("\\.\\d*$", "").replaceFirst("^0$", "1"), "s");
            upstream.putAll(map(
                    "timeouts",
                    map("response", seconds, "idle", seconds),
                    "credentials",
                    credentials(setting(params, "api_key"), name, provider)));
            explainOthers(params, name);
            String order = params.text("order", "");
            return Optional.of(new LitellmDeployment(
                    item,
                    group,
                    name,
                    model,
                    basePath(name, Objects.requireNonNullElse(parts.group(4), "")),
                    upstream,
                    order.matches("\\d{1,9}") ? Integer.parseInt(order) : Integer.MAX_VALUE));
        }

        /** The deployment's own, or one that the file sets for all. */
        private Statement address(Statement params) {
            Statement defaults = root.child("router_settings").child("default_litellm_params");
            return Stream.of(
                            setting(params, "base_url"),
                            setting(params, "api_base"),
                            defaults.taken().child("api_base").taken(),
                            root.child("litellm_settings").child("api_base").taken())
                    .filter(Statement::isPresent)
                    .findFirst()
                    .orElse(params.child("api_base"));
        }

        /** The variables that move a provider to another address, in their order. */
        private static List<String> baseVariables(String provider) {
            String usual = provider.toUpperCase(Locale.ROOT) + "_API_BASE";
            return switch (provider) {
                case "openai" -> List.of("OPENAI_BASE_URL", usual);
                case "anthropic" -> List.of(usual, "ANTHROPIC_BASE_URL");
                case "mistral" -> List.of("MISTRAL_AZURE_API_BASE", usual);
                case "fireworks_ai" -> List.of("FIREWORKS_API_BASE", usual);
                default -> List.of(usual);
            };
        }

        /** Why not all callers of its name would reach it, or why its address is not known. */
        private Optional<String> obstacle(Statement item, Statement params) {
            Statement info = item.child("model_info");
            String credential = params.text("litellm_credential_name", "");
            if (!credential.isEmpty()
                    && root.items("credential_list").stream()
                            .noneMatch(entry ->
                                    entry.child("credential_name").value().equals(credential))) {
                return Optional.of("credential_list has no " + credential + "; add it, or set api_base and api_key");
            }
            if (info.child("blocked").value().equalsIgnoreCase("true")) {
                return Optional.of("it is blocked");
            }
            boolean byTags = root.child("router_settings")
                            .child("enable_tag_filtering")
                            .value()
                            .equalsIgnoreCase("true")
                    && !params.texts("tags").contains("default");
            return Stream.concat(
                            info.all("team_id", "team_public_model_name", "supported_environments").stream(),
                            byTags ? params.all("tags", "tag_regex").stream() : Stream.empty())
                    .findFirst()
                    .map(field -> field.name
                            + " restricts it, and in Weir it would serve all callers of this name; give it a name of its"
                            + " own, and limit that with plans or consumers in the policy models");
        }

        /** LiteLLM guesses the provider of a name without one. */
        private static String providerOf(String model) {
            return model.startsWith("claude")
                    ? "anthropic"
                    : model.matches(
                                    "\\*|(ft:)?(gpt-|chatgpt-|o\\d|text-embedding-|dall-e|whisper|tts-|(omni|text)-moderation|davinci|babbage).*")
                            ? "openai"
                            : "";
        }

        /** From the deployment, or from the entry of {@code credential_list} that it names. */
        private Statement setting(Statement params, String field) {
            String name = params.text("litellm_credential_name", "");
            return root.items("credential_list").stream()
                    .filter(entry ->
                            entry.takenWhole().text("credential_name", "").equals(name)
                                    && !params.child(field).isPresent())
                    .map(entry -> entry.child("credential_values").child(field))
                    .findFirst()
                    .orElse(params.child(field))
                    .taken();
        }

        /** Empty if it is in a variable that is not known. */
        Optional<String> value(Statement field) {
            String text = field.value();
            return text.startsWith(FROM_ENVIRONMENT)
                    ? variable(text.substring(FROM_ENVIRONMENT.length()))
                    : Optional.of(text);
        }

        /** The file's {@code environment_variables} come first. */
        Optional<String> variable(String name) {
            String own = root.child("environment_variables").child(name).value();
            return own.isEmpty() || own.startsWith(FROM_ENVIRONMENT)
                    ? environment.apply(own.isEmpty() ? name : own.substring(FROM_ENVIRONMENT.length()))
                    : Optional.of(own);
        }

        private Map<String, Object> credentials(Statement key, String name, Provider provider) {
            String text = key.value();
            String variable = text.startsWith(FROM_ENVIRONMENT)
                    ? text.substring(FROM_ENVIRONMENT.length())
                    : provider.keyVariable;
            if (!text.isEmpty() && !text.startsWith(FROM_ENVIRONMENT)) {
                variable = variables.computeIfAbsent(
                        text, _ -> name.toUpperCase(Locale.ROOT) + "_API_KEY_" + (variables.size() + 1));
                key.differs("the key is not copied; give it to the nodes in the variable " + variable);
            }
            String header = name.equals("anthropic") ? "x-api-key" : name.equals("azure") ? "api-key" : "";
            return variable.isEmpty()
                    ? Map.of()
                    : header.isEmpty()
                            ? map("bearer", "env:" + variable)
                            : map("header", header, "value", "env:" + variable);
        }

        private static String basePath(String provider, String path) {
            String plain = path.replaceFirst("(/chat/completions|/messages)?/*$", "");
            return switch (provider) {
                case "azure" -> plain.replaceFirst("/openai(/.*)?$", "") + "/openai/v1";
                case "ollama", "anthropic" -> plain.endsWith("/v1") ? plain : plain + "/v1";
                default -> plain;
            };
        }

        private static void explainOthers(Statement params, String provider) {
            if (provider.equals("anthropic")) {
                params.child("model")
                        .differs(
                                "requests are not translated: /messages is Anthropic's own API, and /chat/completions its compatibility layer");
            }
            params.all("api_version")
                    .forEach(field -> field.differs("Weir uses Azure's API /openai/v1, which has no versions"));
            params.all("rpm", "tpm")
                    .forEach(
                            field -> field.differs(
                                    "Weir does not count a provider's limits; after a 429 it tries the next one, and follows Retry-After"));
            params.all("weight").forEach(field -> field.differs("providers are tried in their order"));
            params.all("stream_timeout")
                    .forEach(field -> field.differs("the timeout of the upstream applies to streams too"));
            params.all("max_budget", "budget_duration")
                    .forEach(field -> field.impossible("budgets count by the caller, and not by the provider"));
            params.all("drop_params", "max_retries", "num_retries").forEach(LitellmImport::explainSetting);
        }

        private static Optional<LitellmDeployment> leaveOut(Statement item, String group, String why) {
            item.takenWhole().impossible("a provider of " + group + " is left out: " + why);
            return Optional.empty();
        }
    }

    /** The deployment of a pattern, for one name that it matches. */
    LitellmDeployment forName(String name) {
        String own = model.endsWith("*") ? model.replace("*", "") + name.substring(group.length() - 1) : model;
        return new LitellmDeployment(origin, name, provider, own, basePath, upstream, order);
    }

    /** A model on the operator's own machines. */
    boolean isLocal() {
        return Set.of("ollama", "lm_studio", "hosted_vllm").contains(provider);
    }
}
