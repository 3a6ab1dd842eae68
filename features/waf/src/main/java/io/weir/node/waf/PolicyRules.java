package io.weir.node.waf;

import io.weir.config.parse.SecLang;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the fields of a policy into directives, and puts them around its rules. Their ids are far from all published ranges. */
final class PolicyRules {
    private static final int MALFORMED_BODY = 2_100_000_001;
    private static final int CODED_BODY = 2_100_000_002;

    private static final Pattern WITHOUT_BODY = Pattern.compile("(?i)ctl:'?requestBodyAccess=off");
    private static final String BODY_DEFAULTS = """
            SecRequestBodyAccess On
            SecResponseBodyAccess On
            SecRequestBodyJsonDepthLimit 512
            """;

    private static final String FIRST = """
            SecRuleEngine On
            SecRule REQUEST_HEADERS:Content-Type "@rx (?i)^[^;,]*[/+]xml\\b" "id:2100000011,phase:1,t:none,nolog,pass,ctl:requestBodyProcessor=XML"
            SecRule REQUEST_HEADERS:Content-Type "@rx (?i)^[^;,]*[/+]json\\s*(?:[;,]|$)" "id:2100000012,phase:1,t:none,nolog,pass,ctl:requestBodyProcessor=JSON"
            SecAction "id:2100000013,phase:1,nolog,pass,setvar:'tx.allowed_http_versions=HTTP/1.0 HTTP/1.1 HTTP/2 HTTP/2.0 HTTP/3 HTTP/3.0'"
            """;

    /** A body that the engine cannot read may still be read by the backend. These come last, so that they hide no other match. */
    private static final String LAST = """
            SecRule &REQUEST_HEADERS:Content-Type "@gt 1" "id:2100000003,phase:2,t:none,log,deny,status:400,msg:'The body has several types'"
            SecRule REQUEST_HEADERS:Content-Encoding "@unconditionalMatch" "id:2100000002,phase:2,t:none,log,deny,status:415,msg:'The body cannot be decompressed'"
            SecRule REQBODY_ERROR|MULTIPART_STRICT_ERROR "@gt 0" "id:2100000001,phase:2,t:none,log,deny,status:400,msg:'The body cannot be parsed'"
            """;

    /** Only types that the engine can parse: the rules would miss most attacks in any other. */
    private static final WafPolicy.Tuning FOR_APIS = new WafPolicy.Tuning(
            Optional.empty(),
            Optional.empty(),
            List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"),
            List.of(
                    "application/x-www-form-urlencoded",
                    "multipart/form-data",
                    "text/xml",
                    "application/xml",
                    "application/soap+xml",
                    "application/json",
                    "application/merge-patch+json",
                    "application/json-patch+json",
                    "application/vnd.api+json",
                    "application/hal+json",
                    "application/ld+json",
                    "application/scim+json",
                    "application/cloudevents+json",
                    "application/cloudevents-batch+json"));

    private PolicyRules() {}

    /** The built-in rules whose match means nothing for this request, because the engine has got no body or only its start. */
    static Set<Integer> waived(Message request) {
        if (request.body.length == 0) {
            return Set.of(MALFORMED_BODY, CODED_BODY);
        }
        return request.cut ? Set.of(MALFORMED_BODY) : Set.of();
    }

    static RuleSet around(WafPolicy policy, List<RuleSet.Part> rules) {
        List<RuleSet.Part> all = new ArrayList<>(rules);
        // After the setup file, which the fields override, and before the rule set derives other variables.
        int initialization = IntStream.range(0, rules.size())
                .filter(i -> rules.get(i).initializes())
                .findFirst()
                .orElse(0);
        all.add(initialization, part("the policy's fields", variables(2_100_000_015, policy.tuning())));
        // Among parts, the engine keeps the first value of a setting. Within one it keeps the last, as authors expect.
        String settings = rules.stream()
                .flatMap(part -> part.settings().stream())
                .filter(setting -> !RuleSet.isRequestBodyAccess(setting))
                .collect(Collectors.joining("\n", "", "\n"));
        String defaults = rules.stream().anyMatch(RuleSet.Part::initializes) ? variables(2_100_000_014, FOR_APIS) : "";
        all.add(0, part("the settings for bodies", BODY_DEFAULTS + settings + FIRST + defaults));
        Exclusions exclusions = new Exclusions(policy.exclusions(), rules);
        all.add(1, part("exclude", exclusions.before()));
        all.add(part("the built-in rules", LAST + (defaults.isEmpty() ? "" : MatchLines.LOG_MARKS)));
        all.add(part("exclude", exclusions.after()));
        all.removeIf(part -> part.text().isBlank());
        return RuleSet.of(all);
    }

    /** Empty unless the directives have the action {@code ctl:requestBodyAccess=Off}. */
    static Optional<String> bodyExemption(String directives) {
        return SecLang.directives(directives).stream()
                .filter(directive -> WITHOUT_BODY.matcher(directive.text()).find())
                .findFirst()
                .map(_ ->
                        "ctl:requestBodyAccess=Off also skips all rules of phase 2, in which the Core Rule Set checks the query"
                                + " and denies; give those paths a route whose policy has max-body: 0");
    }

    private static RuleSet.Part part(String name, String text) {
        return RuleSet.Part.of(name, text, List.of());
    }

    private static String variables(int id, WafPolicy.Tuning tuning) {
        List<String> values = new ArrayList<>();
        // The first two are the names of version 3, and the others those of version 4.
        tuning.paranoia()
                .ifPresent(level -> Stream.of("", "executing_", "blocking_", "detection_")
                        .forEach(kind -> values.add(kind + "paranoia_level=" + level)));
        tuning.threshold().ifPresent(score -> values.add("inbound_anomaly_score_threshold=" + score));
        if (!tuning.methods().isEmpty()) {
            values.add("allowed_methods=" + String.join(" ", tuning.methods()));
        }
        if (!tuning.contentTypes().isEmpty()) {
            values.add("allowed_request_content_type=|" + String.join("| |", tuning.contentTypes()) + "|");
        }
        return values.isEmpty()
                ? ""
                : values.stream()
                        .map(value -> ",setvar:'tx." + value + "'")
                        .collect(Collectors.joining("", "SecAction \"id:" + id + ",phase:1,nolog,pass", "\"\n"));
    }
}
