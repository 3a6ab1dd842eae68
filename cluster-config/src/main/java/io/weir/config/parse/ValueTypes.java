package io.weir.config.parse;

import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.model.RequestKey;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.Syntax.Text;
import io.weir.protocol.admin.Money;
import io.weir.protocol.grpc.GrpcCode;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The types that several readers use. */
public final class ValueTypes {
    /** The pattern of a host's name or address. */
    private static final String HOST_NAME = "(?:[\\w.-]+|\\[[0-9A-Fa-f:.]+\\])";

    private static final String REQUEST_KEY =
            "consumer|address|country|asn|(?:header|cookie|query|path|claim|group|metadata):\\S+";

    static final Syntax FILE_SYNTAX = new Text("`file:PATH`", "file:[\\s\\S]+");
    static final Syntax BUNDLE_SYNTAX = new Text("`bundle:PATH`", "bundle:.+");
    static final Syntax RATE_SYNTAX = new Text("rate", "\\s*\\d+(?:\\.\\d+)?\\s*/\\s*(?:s|m|min|h|d)\\s*");
    static final Syntax NETWORK_SYNTAX = new Text("network", "[0-9A-Fa-f]*[:.][0-9A-Fa-f:.]+(?:/[+-]?\\d+)?");
    static final Syntax UPSTREAM_KEY_SYNTAX = new Text("key", REQUEST_KEY);

    /** What {@link ValueParsers#grpcCode} accepts. */
    public static final Syntax GRPC_CODE_SYNTAX = new Text(
            "gRPC code such as `grpc-unavailable`",
            Stream.of(GrpcCode.values())
                    .filter(code -> code != GrpcCode.OK)
                    .map(EnumNames::of)
                    .collect(Collectors.joining("|", "grpc-(?:", ")")));

    public static final ValueType<Boolean> BOOLEAN =
            ValueType.of(ValueParsers::bool, ValueParsers.TRUTH, new Syntax.Words(List.of("true", "false")));
    public static final ValueType<String> TEXT = ValueType.text("text", ValueParsers::any, "text");
    public static final ValueType<String> NAME = ValueType.matching("name", ValueParsers.NAMES, ValueParsers.NAME);
    public static final ValueType<String> UPSTREAM =
            ValueType.matching("name of an upstream", ValueParsers.NAMES, "an upstream's name");
    public static final ValueType<String> SCOPE = ValueType.matching("scope", ValueParsers.SCOPES, ValueParsers.SCOPE);
    public static final ValueType<String> CLAIM = ValueType.matching(
            "name of a claim", ValueParsers.CLAIMS, "a claim's name, e.g. sub or realm_access.roles");
    public static final ValueType<String> METHOD =
            ValueType.matching("method", ValueParsers.METHODS, ValueParsers.METHOD);
    public static final ValueType<String> HEADER =
            ValueType.matching("header name", ValueParsers.TOKEN, ValueParsers.FIELD);

    /** A header that a policy may add to upstream requests. */
    public static final ValueType<String> ADDABLE_HEADER =
            HEADER.parsedBy(HeaderEditTarget::addableHeader, ValueParsers.FIELD);

    public static final ValueType<String> COOKIE =
            ValueType.matching("cookie name", ValueParsers.TOKEN, "a cookie's name");
    public static final ValueType<String> QUERY_NAME =
            ValueType.matching("parameter name", ValueParsers.QUERY_NAME, "a query parameter's name");

    /** Text that can be a header's value, and is not empty. */
    public static final ValueType<String> ASCII = ValueType.of(
            ValueParsers::nonEmptyHeaderValue, ValueParsers.VALUE, new Text("text", ValueParsers.VISIBLE.pattern()));

    /** An exact or wildcard host, in lower case. */
    public static final ValueType<String> HOST =
            ValueType.of(ValueParsers::hostPattern, ValueParsers.HOST, new Text("host", "(?:\\*\\.)?" + HOST_NAME));

    /** The value of a {@code Host} header. */
    static final ValueType<String> AUTHORITY = ValueType.of(
            UpstreamReader::host,
            "a host name, optionally with a port",
            new Text("host with an optional port", HOST_NAME + "(?::[+]?\\d+)?"));

    /** Port 0 is allowed. */
    public static final ValueType<HostPort> ADDRESS = ValueType.of(
            ValueParsers::hostPort, ValueParsers.ADDRESS, new Text("`HOST:PORT`", HOST_NAME + ":[+-]?\\d+"));

    public static final ValueType<Integer> PORT = ValueType.integer(1, 65_535).expecting("a port from 1 to 65535");
    public static final ValueType<String> NETWORK =
            ValueType.of(ValueParsers::network, ValueParsers.NETWORK, NETWORK_SYNTAX);

    /** A path without parameters. */
    public static final ValueType<String> PATH =
            ValueType.of(PathPattern::literal, PathPattern.LITERAL, new Text("path", "/.*"));

    static final ValueType<String> SCHEME = ValueType.words("http", "https");

    public static final ValueType<URI> URL =
            ValueType.of(ServerUrls::any, ServerUrls.ANY, new Text("URL", "[Hh][Tt][Tt][Pp][Ss]?://.+"));

    /** With {@code https}, except on loopback. */
    public static final ValueType<URI> SECURE_URL = URL.parsedBy(ServerUrls::secure, ServerUrls.SECURE);

    /** The reference to a secret or another file's content. */
    public static final ValueType<SecretRef> SECRET = ValueType.of(
            ValueParsers::secretRef,
            ValueParsers.SECRET,
            new Text("`secret:NAME`, `file:PATH`, `env:NAME`", "(?:file|env|secret):[\\s\\S]+"));

    /** As {@link #SECRET}, for content that may be published, such as a certificate. */
    public static final ValueType<SecretRef> PUBLIC_CONTENT = SECRET.parsedBy(
                    ValueParsers::publicRef, ValueParsers.PUBLIC_CONTENT)
            .orBundledFile();

    /** A file that each node has on its own disk. */
    public static final ValueType<String> LOCAL_FILE = ValueType.of(
            text -> ValueParsers.fileReference(text).filter(_ -> text.startsWith("file:")), "file:PATH", FILE_SYNTAX);

    /** A local or a bundled file. */
    public static final ValueType<String> FILE = ValueType.of(
                    ValueParsers::fileReference, "file:PATH or bundle:PATH", FILE_SYNTAX)
            .orBundledFile();

    public static final ValueType<LocalDate> DATE =
            ValueType.of(ValueParsers::date, ValueParsers.DATE, new Text("date", "[+-]?\\d{4,}-\\d\\d-\\d\\d"));
    public static final ValueType<Instant> INSTANT = ValueType.of(
            ValueParsers::instant,
            ValueParsers.INSTANT,
            new Text("date or time in UTC", "[+-]?\\d{4,}-\\d\\d-\\d\\d(?:[Tt].+)?"));

    /** From 0 to 1. */
    public static final ValueType<Double> SHARE = ValueType.of(
                    Units::share,
                    "a share from 0% to 100%, e.g. 10% or 0.5%",
                    new Text("0% to 100%, with decimals", "\\s*0*(?:100(?:\\.0+)?|\\d{1,2}(?:\\.\\d+)?)\\s*%\\s*"))
            .spelledBy(Units::share);

    public static final ValueType<Integer> PERCENT = ValueType.of(
                    text -> Units.percent(text).stream().boxed().findFirst(),
                    "a percentage from 0% to 100%, e.g. 20%",
                    new Text("0% to 100%", "\\s*0*(?:100|\\d{1,2})\\s*%\\s*"))
            .spelledBy(percent -> percent + "%");

    /** In millionths. */
    public static final ValueType<Long> MONEY =
            ValueType.of(Money::parse, Money.EXPECTED, new Text("amount of money", "\\d{1,12}(?:\\.\\d{1,6})?"));

    /** The part of a request by which a limit counts. */
    public static final ValueType<RequestKey> KEY = ValueType.of(
            ValueParsers::requestKey,
            ValueParsers.KEY,
            new Text("key", REQUEST_KEY + "|route|all|mcp-(?:method|tool)(?::\\S+)?"));

    /** Text for people, without the white space around it. */
    static final ValueType<String> DESCRIPTION = ValueType.text(
            "text",
            text -> Optional.of(text.strip()).filter(_ -> text.length() <= 1000),
            "text of at most 1000 characters");

    static final ValueType<String> TAG = ValueType.text(
            "text",
            text -> Optional.of(text.strip()).filter(tag -> !tag.isEmpty() && tag.length() <= 1000),
            "a tag of 1 to 1000 characters");

    private ValueTypes() {}
}
