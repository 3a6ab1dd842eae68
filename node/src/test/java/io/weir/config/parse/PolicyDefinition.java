package io.weir.config.parse;

import io.weir.kubernetes.translate.PolicyFields;
import io.weir.protocol.json.DataFormat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes the files in {@code packaging/helm/crds} from the schema of the configuration.
 *
 * <p>A structural schema rejects an unknown field only for clients that ask for it. For all others, and for objects that are already
 * stored, the API server drops the field, so a policy with a misspelled {@code deny} would become valid and let everyone in. The schema
 * therefore keeps every field and every null, and checks types. An admission policy checks the names, for all clients, and also where a
 * structural schema cannot: in fields with several forms, and in those that nest.
 */
final class PolicyDefinition {
    private static final String HEAD = "# ./weir docs --update writes this file. PolicyDefinition.java explains it.\n";
    private static final String KEEP = "x-kubernetes-preserve-unknown-fields";
    private static final String ANY_NAME = "*";

    /** The mappings from {@code spec} to the deepest valid one: a condition in eight levels of {@code authorize}. */
    private static final int DEPTH = 10;

    private static final String RESOURCE = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata:
              name: weirpolicies.weir.io
              labels: { gateway.networking.k8s.io/policy: Direct }
            spec:
              group: weir.io
              scope: Namespaced
              names: { kind: WeirPolicy, plural: weirpolicies, singular: weirpolicy, categories: [gateway-api] }
              versions:
                - name: v1alpha1
                  served: true
                  storage: true
                  subresources: { status: {} }
                  additionalPrinterColumns:
                    - { name: Accepted, type: string, jsonPath: '.status.ancestors[0].conditions[?(@.type=="Accepted")].status' }
                    - { name: Reason, type: string, jsonPath: '.status.ancestors[0].conditions[?(@.type=="Accepted")].reason' }
                    - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
                  schema:
                    openAPIV3Schema:
                      description: A policy of Weir, for the routes that name it in an ExtensionRef filter and for its targets.
                      type: object
                      required: [spec]
                      properties:
                        status:
                          type: object
                          properties:
                            ancestors:
                              description: Whether the policy is in force, for each target.
                              type: array
                              items: { type: object, x-kubernetes-preserve-unknown-fields: true }
                        spec:
                          description: One policy as in Weir's configuration, such as rate-limit, or the settings of Services, such as health.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            targetRefs:
                              description: Objects in the same namespace that the policy applies to.
                              type: array
                              maxItems: 16
                              items:
                                type: object
                                required: [kind, name]
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  group: { type: string, maxLength: 253 }
                                  kind: { type: string, minLength: 1, maxLength: 63 }
                                  name: { type: string, minLength: 1, maxLength: 253 }
                                  sectionName: { description: "A listener, a named rule or a port's name.", type: string, minLength: 1, maxLength: 253 }
            """;

    private static final String ADMISSION = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: { name: fields.weirpolicies.weir.io }
            spec:
              # A policy that is too large for this check is left to the controller.
              failurePolicy: Ignore
              matchConstraints:
                resourceRules:
                  - { apiGroups: [weir.io], apiVersions: [v1alpha1], resources: [weirpolicies], operations: [CREATE, UPDATE] }
              matchConditions:
                - { name: changed, expression: "oldObject == null || oldObject.spec != object.spec" }
              variables:
                # The fields of each mapping, with the mapping that each of them can hold.
                - name: fields
                  expression: |
                    {
            %s
                    }
                - name: unknown
                  expression: |
            %s
              validations:
                - expression: variables.unknown == ''
                  messageExpression: "'unknown field' + variables.unknown + '; kubectl explain weirpolicy.spec lists what a WeirPolicy can have'"
                  reason: Invalid
                - expression: |
                    !has(object.spec.targetRefs) || object.spec.targetRefs.all(target, [{
                      'Gateway': 'gateway.networking.k8s.io', 'ListenerSet': 'gateway.networking.k8s.io',
                      'HTTPRoute': 'gateway.networking.k8s.io', 'GRPCRoute': 'gateway.networking.k8s.io',
                      'Ingress': 'networking.k8s.io', 'Service': ''
                    }].all(groups, target.kind in groups && (!has(target.group) || target.group in ['', groups[target.kind]])))
                  message: a target has an unknown kind or group; expected a Gateway, ListenerSet, HTTPRoute, GRPCRoute, Ingress or Service, and its group without a version
                  reason: Invalid
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: { name: fields.weirpolicies.weir.io }
            spec: { policyName: fields.weirpolicies.weir.io, validationActions: [Deny] }
            """;

    private final ObjectMapper json = DataFormat.JSON.mapper();
    private final JsonNode root;
    private final ObjectNode spec = json.createObjectNode();

    /** @param schema the result of {@link ConfigurationSchema#generate} */
    PolicyDefinition(String schema) throws JacksonException {
        root = json.readTree(schema);
        PolicyFields.KINDS.forEach(
                kind -> spec.set(kind, root.requiredAt("/properties/policies/items/properties/" + kind)));
        PolicyFields.OF_SERVICES.forEach(
                field -> spec.set(field, root.requiredAt("/properties/upstreams/items/properties/" + field)));
    }

    String resource() {
        StringBuilder fields = new StringBuilder();
        spec.forEachEntry((name, field) -> fields.append(structural(name, field, Set.of())));
        return HEAD + RESOURCE + fields.toString().indent(16);
    }

    /** @param open the definitions around this place. A structural schema has no references, so it ends where they repeat */
    private String structural(String name, JsonNode field, Set<String> open) {
        List<String> types = field.path("type")
                .valueStream()
                .map(JsonNode::asString)
                .sorted()
                .toList();
        ObjectNode keywords = json.createObjectNode();
        if (field.has("description")) {
            keywords.set("description", field.get("description"));
        }
        keywords.put("nullable", true);
        String inner = "";
        if (types.equals(List.of("object"))) {
            keywords.put("type", "object").put(KEEP, true);
            String reference = reference(field);
            Set<String> deeper = new HashSet<>(open);
            if (reference.isEmpty() || deeper.add(reference)) {
                inner = resolved(field)
                        .path("properties")
                        .propertyStream()
                        .map(one -> structural(one.getKey(), one.getValue(), deeper))
                        .collect(Collectors.joining());
                inner = inner.isEmpty() ? "" : "properties:\n" + inner.indent(2);
            }
        } else if (types.equals(List.of("array"))) {
            keywords.put("type", "array");
            inner = structural("items", field.path("items"), open);
        } else if (types.equals(List.of("string"))) {
            keywords.put("type", "string");
            if (field.has("enum")) {
                keywords.set("enum", field.get("enum"));
            }
        } else if (types.equals(List.of("integer", "string"))) {
            keywords.put("x-kubernetes-int-or-string", true);
        } else {
            keywords.put(KEEP, true);
        }
        List<String> lines = keywords.propertyStream()
                .map(one -> one.getKey() + ": " + one.getValue())
                .toList();
        // YAML 1.1 reads a name such as "on" as a truth value.
        return json.valueToTree(name)
                + (inner.isEmpty()
                        ? ": { " + String.join(", ", lines) + " }\n"
                        : ":\n" + (String.join("\n", lines) + "\n" + inner).indent(2));
    }

    private static String reference(JsonNode field) {
        return field.at("/allOf/0/$ref").asString();
    }

    private JsonNode resolved(JsonNode field) {
        return reference(field).isEmpty()
                ? field
                : root.requiredAt(reference(field).substring(1));
    }

    String admission() {
        Map<String, Map<String, String>> mappings = new LinkedHashMap<>();
        ObjectNode whole = json.createObjectNode();
        ObjectNode fields = whole.putObject("properties").setAll(spec);
        PolicyFields.OF_TARGETS.forEach(fields.putObject("targetRefs").putObject("properties")::putObject);
        collect("spec", whole, mappings, new HashMap<>());
        String table = mappings.entrySet().stream()
                .map(one -> json.valueToTree(one.getKey()) + ": " + json.valueToTree(one.getValue()))
                .collect(Collectors.joining(",\n"));
        return HEAD
                + ADMISSION.formatted(
                        table.indent(10).stripTrailing(),
                        unknown("dyn(object.spec)", "'spec'", 1).indent(8).stripTrailing());
    }

    /**
     * Returns the name of the mapping that the field or its items can be; empty if nothing below it has fixed names.
     *
     * @param named the mappings that nest, by their definitions
     */
    private String collect(
            String path, JsonNode field, Map<String, Map<String, String>> mappings, Map<String, String> named) {
        String known = reference(field).isEmpty() ? null : named.putIfAbsent(reference(field), path);
        if (known != null) {
            return known;
        }
        JsonNode shape = resolved(field);
        Map<String, String> fields = new LinkedHashMap<>();
        shape.path("properties")
                .forEachEntry((name, inner) -> fields.put(name, collect(path + "." + name, inner, mappings, named)));
        if (shape.path("additionalProperties").isObject()) {
            String values = collect(path + "." + ANY_NAME, shape.get("additionalProperties"), mappings, named);
            if (values.isEmpty()) {
                return "";
            }
            fields.put(ANY_NAME, values);
        }
        String items = field.has("items") ? collect(path, field.get("items"), mappings, named) : "";
        if (fields.isEmpty() && !shape.has("properties")) {
            return items;
        }
        mappings.computeIfAbsent(path, _ -> new LinkedHashMap<>()).putAll(fields);
        return path;
    }

    /** CEL for the paths of the unknown fields in a value, each after a space. CEL has no recursion, so each level is written out. */
    private static String unknown(String value, String mapping, int level) {
        return """
                (type(VALUE) == list ? VALUE : [VALUE]).filter(m#, type(m#) == map).map(m#, m#.map(k#,
                  !(k# in FIELDS || '*' in FIELDS) ? ' ' + MAPPING + '.' + string(k#) :
                  INNER).join('')).join('')""".replace(
                        "INNER",
                        level == DEPTH
                                ? "''"
                                : "[FIELDS[k# in FIELDS ? k# : '*']].filter(t#, t# != '').map(t#,\nNEXT).join('')")
                .replace("FIELDS", "variables.fields[MAPPING]")
                .replace("#", String.valueOf(level))
                .replace("VALUE", value)
                .replace("MAPPING", mapping)
                .replace(
                        "NEXT",
                        level == DEPTH ? "" : unknown("dyn(m" + level + "[k" + level + "])", "t" + level, level + 1));
    }
}
