package io.weir.config.expression;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import java.util.List;
import java.util.Map;

/** The variables available to expressions, as listed in docs/reference/policies/authorize.md. */
public final class Variables {
    public static final String METHOD = "request.method";
    public static final String HOST = "request.host";
    public static final String PATH = "request.path";
    /** Keyed by lower-case name; repeated headers are joined with commas. */
    public static final String HEADERS = "request.headers";

    public static final String SECURE = "request.secure";
    public static final String ROUTE = "route.name";
    public static final String ADDRESS = "client.address";
    public static final String COUNTRY = "client.country";
    public static final String ASN = "client.asn";
    public static final String CONSUMER = "consumer.name";
    public static final String GROUPS = "consumer.groups";
    public static final String PLAN = "consumer.plan";
    public static final String EXTERNAL_ID = "consumer.external_id";
    public static final String METADATA = "consumer.metadata";
    public static final String SCOPES = "consumer.scopes";
    public static final String CLAIMS = "consumer.claims";
    public static final String CREDENTIAL = "consumer.credential";
    public static final String CERTIFICATE_NAMES = "certificate.names";
    public static final String CERTIFICATE_SUBJECT = "certificate.subject";
    public static final String CERTIFICATE_ISSUER = "certificate.issuer";
    public static final String MCP_METHOD = "mcp.method";
    public static final String MCP_TOOL = "mcp.tool";

    private static final List<String> ALL = List.of(
            METHOD,
            HOST,
            PATH,
            HEADERS,
            SECURE,
            ROUTE,
            ADDRESS,
            COUNTRY,
            ASN,
            CONSUMER,
            GROUPS,
            PLAN,
            EXTERNAL_ID,
            METADATA,
            SCOPES,
            CLAIMS,
            CREDENTIAL,
            CERTIFICATE_NAMES,
            CERTIFICATE_SUBJECT,
            CERTIFICATE_ISSUER,
            MCP_METHOD,
            MCP_TOOL);

    private Variables() {}

    /** All variable names, for error messages. */
    public static String names() {
        return String.join(", ", ALL);
    }

    /** Whether the variable requires an authenticated consumer. */
    public static boolean isOfConsumer(String variable) {
        return variable.startsWith("consumer.");
    }

    public static boolean isOfMcp(String variable) {
        return variable.startsWith("mcp.");
    }

    public static boolean isOfCertificate(String variable) {
        return variable.startsWith("certificate.");
    }

    /** The types of {@link Variables}. A separate class, so that CEL is loaded only when it is used. */
    static final class VariableTypes {
        private static final CelType TEXTS = ListType.create(SimpleType.STRING);

        /** By name. */
        static final Map<String, CelType> ALL = Map.ofEntries(
                Map.entry(Variables.METHOD, SimpleType.STRING),
                Map.entry(Variables.HOST, SimpleType.STRING),
                Map.entry(Variables.PATH, SimpleType.STRING),
                Map.entry(Variables.HEADERS, MapType.create(SimpleType.STRING, SimpleType.STRING)),
                Map.entry(Variables.SECURE, SimpleType.BOOL),
                Map.entry(Variables.ROUTE, SimpleType.STRING),
                Map.entry(Variables.ADDRESS, SimpleType.STRING),
                Map.entry(Variables.COUNTRY, SimpleType.STRING),
                Map.entry(Variables.ASN, SimpleType.INT),
                Map.entry(Variables.CONSUMER, SimpleType.STRING),
                Map.entry(Variables.GROUPS, TEXTS),
                Map.entry(Variables.PLAN, SimpleType.STRING),
                Map.entry(Variables.EXTERNAL_ID, SimpleType.STRING),
                Map.entry(Variables.METADATA, MapType.create(SimpleType.STRING, SimpleType.DYN)),
                Map.entry(Variables.SCOPES, TEXTS),
                Map.entry(Variables.CLAIMS, MapType.create(SimpleType.STRING, SimpleType.DYN)),
                Map.entry(Variables.CREDENTIAL, SimpleType.STRING),
                Map.entry(Variables.CERTIFICATE_NAMES, TEXTS),
                Map.entry(Variables.CERTIFICATE_SUBJECT, SimpleType.STRING),
                Map.entry(Variables.CERTIFICATE_ISSUER, SimpleType.STRING),
                Map.entry(Variables.MCP_METHOD, SimpleType.STRING),
                Map.entry(Variables.MCP_TOOL, SimpleType.STRING));

        private VariableTypes() {}
    }
}
