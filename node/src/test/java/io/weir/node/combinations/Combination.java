package io.weir.node.combinations;

import io.weir.config.parse.PolicyKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Some examples on one route. It exists twice, with counts of its own, so that an honest client can be compared with one that forges. */
record Combination(int number, List<Example> examples) {
    static final String HONEST = "h";
    static final String FORGED = "f";

    private static final Map<String, JsonNode> NEEDED = Map.of(
            "authenticate",
            Example.read("authenticate", null).getFirst().fields().get("policy"),
            "login",
            Example.JSON.valueToTree(Map.of(
                    "any-of",
                    List.of(Map.of(
                            "jwt",
                            Map.of(
                                    "issuer",
                                    "https://id.example.com",
                                    "audience",
                                    "portal",
                                    "secret",
                                    "file:ROUTE_SECRET"))))));

    /** The objects of one copy. */
    record Objects(List<ObjectNode> policies, ObjectNode route, boolean isApi) {}

    String name(String copy) {
        return "c" + number + copy;
    }

    String host(String copy) {
        return name(copy) + ".test";
    }

    /** As reports name it. */
    String routeName(String copy) {
        return name(copy) + (adapted().isEmpty() ? "" : "/v1");
    }

    boolean any(String flag) {
        return examples.stream().anyMatch(example -> example.is(flag));
    }

    /** A plan needs all versions of an API to identify consumers, and here only one has policies. */
    boolean canHavePlan() {
        return adapted().isEmpty();
    }

    private String adapted() {
        return examples.stream()
                .map(example -> example.fields().path("adapted").asString())
                .filter(side -> !side.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** A body that all its policies let pass, with the changes of one example. */
    ObjectNode body(JsonNode changes) {
        ObjectNode body = Example.JSON.createObjectNode();
        examples.forEach(example -> merge(body, example.fields().path("body")));
        merge(body, changes);
        return body;
    }

    private static void merge(ObjectNode into, JsonNode fields) {
        fields.properties().forEach(field -> {
            if (field.getValue().isNull()) {
                into.remove(field.getKey());
            } else {
                into.set(field.getKey(), field.getValue());
            }
        });
    }

    Objects objects(String copy) {
        List<ObjectNode> policies = new ArrayList<>();
        ObjectNode fields = Example.JSON.createObjectNode().put("to", "app");
        for (Example example : examples) {
            PolicyKind<?> kind = example.kind();
            if (kind != null && kind.has(PolicyKind.Rule.TARGET)) {
                fields.set(kind.word(), example.fields().get("policy"));
                fields.remove("to");
            } else if (kind != null) {
                policies.add(policy(
                        copy, policies.size(), kind.word(), example.fields().get("policy")));
            }
            merge(fields, example.fields().path("route"));
        }
        for (Example example : examples) {
            JsonNode needed = NEEDED.get(example.fields().path("needs").asString());
            if (needed != null && policies.stream().noneMatch(policy -> policy.has("authenticate"))) {
                policies.add(policy(copy, policies.size(), "authenticate", needed));
            }
        }
        ArrayNode names = Example.JSON.createArrayNode();
        policies.forEach(policy -> names.add(policy.get("name")));
        ObjectNode route = Example.JSON.createObjectNode().put("name", name(copy));
        if (adapted().isEmpty()) {
            route.putObject("match").put("path", "/**").putArray("hosts").add(host(copy));
            route.setAll(fields);
            return new Objects(policies, route.set("policies", names), false);
        }
        route.put("path", "/").putArray("hosts").add(host(copy));
        route.putObject("versioning").put("by", "header:X-Version");
        ObjectNode client = route.withArrayProperty("versions")
                .addObject()
                .put("name", "v1")
                .put("default", true);
        client.putObject("adapt").put("from", "v2");
        ObjectNode backend = route.withArrayProperty("versions").addObject().put("name", "v2");
        backend.setAll(fields);
        (adapted().equals("client") ? client : backend).set("policies", names);
        return new Objects(policies, route, true);
    }

    private ObjectNode policy(String copy, int index, String kind, JsonNode fields) {
        return Example.JSON
                .createObjectNode()
                .put("name", name(copy) + "-" + index)
                .set(kind, fields);
    }

    @Override
    public String toString() {
        return examples.stream().map(Example::name).collect(Collectors.joining(" + "));
    }
}
