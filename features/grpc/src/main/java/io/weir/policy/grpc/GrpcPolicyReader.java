package io.weir.policy.grpc;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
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
        String descriptors = fields.about("The descriptor set from `protoc --include_imports"
                        + " --descriptor_set_out=PATH`, of up to 16 MiB. Each node reads it"
                        + " when a revision is prepared, and [after a change](reference/files.md).")
                .required("descriptors", ValueTypes.FILE.expecting(FILE), "file:");
        if (!fields.has("services") || fields.isEmptyList("services")) {
            fields.missing("services", "at least one service");
        }
        GrpcPolicy.Transcode transcode = new GrpcPolicy.Transcode(
                name,
                descriptors,
                fields.about("The full names of the services whose annotated methods are offered.")
                        .words("services", ValueType.matching("name of a service", NAME, SERVICE)),
                fields.about("What happens to JSON members and query parameters that have no field"
                                + " in the message: the request gets 400, or they are ignored.")
                        .valueOr("unknown-fields", ValueType.either("ignore", "refuse"), false),
                fields.about("Responses include the fields that have default values, such as"
                                + " `0`, `\"\"`, `false`, `[]` and `{}`. Unset messages, `optional`"
                                + " fields and members of a `oneof` are always left out.")
                        .flag("defaults", false),
                messageBytes(fields.about("The largest request body and the largest response message, which are held in"
                        + " memory. A larger request gets 413, and a larger response becomes a 502.")));
        fields.end();
        if (transcode.services().stream().distinct().count()
                != transcode.services().size()) {
            fields.mistake("services", "has a service twice", "each once");
        }
        return transcode;
    }

    static GrpcPolicy.Web web(String name, MappingReader fields) {
        GrpcPolicy.Web web = new GrpcPolicy.Web(
                name,
                messageBytes(fields.about("The largest request body in the text form, which is"
                        + " held in memory. A larger one gets 413.")));
        fields.end();
        return web;
    }

    private static int messageBytes(MappingReader fields) {
        return (int) fields.size("max-message", GrpcPolicy.MESSAGE_BYTES, MIN, MAX);
    }
}
