package io.weir.policy.grpc;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the policies {@code transcode} and {@code grpc-web}. */
final class GrpcPolicyReader {
    private static final String FILE = "file:PATH of a descriptor set";
    private static final String SERVICE = "the full name of a service such as demo.Greeter";
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(?:\\.[A-Za-z_][A-Za-z0-9_]*)*");
    private static final int MIN = 1024;
    private static final int MAX = 64 * 1024 * 1024;

    private GrpcPolicyReader() {}

    static GrpcPolicy.Transcode transcode(String name, MappingReader fields) {
        String descriptors = fields.required("descriptors", ValueParsers::fileReference, FILE, "file:");
        if (!fields.has("services") || fields.isEmptyList("services")) {
            fields.missing("services", "at least one service");
        }
        GrpcPolicy.Transcode transcode = new GrpcPolicy.Transcode(
                name,
                descriptors,
                fields.words("services", SERVICE, text -> Optional.of(text)
                        .filter(word -> NAME.matcher(word).matches())),
                fields.value("unknown-fields", ValueParsers.either("ignore", "refuse"), "refuse or ignore")
                        .orElse(false),
                fields.flag("defaults", false),
                messageBytes(fields));
        fields.end();
        if (transcode.services().stream().distinct().count()
                != transcode.services().size()) {
            fields.mistake("services", "has a service twice", "each once");
        }
        return transcode;
    }

    static GrpcPolicy.Web web(String name, MappingReader fields) {
        GrpcPolicy.Web web = new GrpcPolicy.Web(name, messageBytes(fields));
        fields.end();
        return web;
    }

    private static int messageBytes(MappingReader fields) {
        return (int) fields.size("max-message", GrpcPolicy.MESSAGE_BYTES, MIN, MAX);
    }
}
