package io.weir.node.configuration;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.parse.BundleReferences;
import io.weir.config.parse.Manifest;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.BundleService.Uploader;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.TextBody;
import io.weir.protocol.admin.FilesReport;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.bundle.PrivateKeys;
import io.weir.protocol.hash.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/** {@code /v1/files} and {@code /v1/config/files}: the contents of bundled files, and which revision has which. */
final class BundleResource {
    private static final String CONTENT = "/v1/files/{sha256}";
    private static final String DIGEST = "a SHA-256 in lower-case hex";

    private final ActorSystem<?> system;
    private final ConfigService config;
    private final Executor blocking;
    /** An upload is in the heap until it is written. */
    private final Semaphore uploads = new Semaphore(2);

    BundleResource(ActorSystem<?> system, ConfigService config, Executor blocking) {
        this.system = system;
        this.config = config;
        this.blocking = blocking;
    }

    void register(AdminRoutes routes) {
        routes.add("GET", "/v1/config/files", AdminRole.VIEWER, "lists the bundled files", this::list)
                .addQuery(
                        "/v1/files/references",
                        AdminRole.ADMIN,
                        "which files the parts of a folder name",
                        this::references)
                .alsoForParts()
                .alsoForPreviews()
                .addQuery("/v1/files/missing", AdminRole.ADMIN, "which contents have to be uploaded", this::missing)
                .alsoForParts()
                .alsoForPreviews()
                .addWithBody(
                        "PUT", CONTENT, AdminRole.ADMIN, "uploads the content of a file for a later change", this::put)
                .alsoForParts()
                .alsoForPreviews()
                .add("GET", CONTENT, AdminRole.ADMIN, "the content of a bundled file", this::get)
                .alsoForParts()
                .alsoForPreviews();
    }

    static String digest(String field, String text) {
        return ValueParsers.sha256(text)
                .filter(text::equals)
                .orElseThrow(() -> AdminException.badRequest(field, "The value is not a digest.", DIGEST));
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("revision");
        String text = call.query("revision")
                .map(id -> await(config.revision(id)).orElseThrow(() -> HistoryResource.unknown(id)))
                .orElseGet(() -> runOn(
                        blocking,
                        () -> ConfigProblems.requireBase(config).configuration().text()));
        return runOn(blocking, () -> AdminResponses.json(200, report(new TreeMap<>(Parts.filesOf(text)))));
    }

    private FilesReport report(Map<String, Manifest> manifests) {
        Map<String, FilesReport.File> files = new TreeMap<>();
        manifests.forEach((part, manifest) -> manifest.files()
                .forEach((path, content) -> files.computeIfAbsent(
                                path,
                                _ -> new FilesReport.File(
                                        path,
                                        content.sha256(),
                                        content.size(),
                                        new ArrayList<>(),
                                        config.bundles()
                                                .size(content.sha256(), Uploader.ADMIN)
                                                .isPresent()))
                        .parts()
                        .add(part)));
        return new FilesReport(List.copyOf(files.values()));
    }

    private HttpResponse references(AdminRequest call) {
        call.allowQuery();
        SyntaxNode body = ObjectResource.body(call, system, TextBody.MAX_BYTES, blocking);
        return runOn(blocking, () -> {
            Mirror mirror = Mirror.of(body, call.caller());
            Parts live = ConfigProblems.requireBase(config).configuration().parts();
            return AdminResponses.json(
                    200,
                    new FilesReport.References(mirror.parts().stream()
                            .flatMap(part -> BundleReferences.namedIn(mirror.text(part, live)).stream()
                                    .map(named -> new FilesReport.Reference(
                                            named.path(), part, named.line(), named.column())))
                            .toList()));
        });
    }

    private HttpResponse missing(AdminRequest call) {
        call.allowQuery();
        SyntaxNode body = ObjectResource.body(call, system, TextBody.MAX_BYTES, blocking);
        if (!(SyntaxNodes.field(body, "sha256") instanceof SyntaxNode.Sequence asked)) {
            throw AdminException.badRequest("sha256", "The field is missing, or is no list.", "a list of digests");
        }
        await(config.bundles().catchUp());
        return runOn(
                blocking,
                () -> AdminResponses.json(
                        200,
                        new FilesReport.Missing(asked.items().stream()
                                .map(item -> digest("sha256", SyntaxNodes.text(item)))
                                .filter(sha256 -> config.bundles()
                                        .size(sha256, Uploader.of(call.caller()))
                                        .isEmpty())
                                .distinct()
                                .toList())));
    }

    private HttpResponse put(AdminRequest call) {
        call.allowQuery();
        String sha256 = digest("sha256", call.segment("sha256"));
        // The revision that names it is audited, and a folder may have thousands.
        call.attempt().changesNothing();
        if (!uploads.tryAcquire()) {
            throw new AdminException(
                    AdminException.of(503, "uploads-busy", "The node is busy with other uploads", "Nothing was stored.")
                            .report(),
                    AdminResponses.header("Retry-After", "2"));
        }
        try {
            return store(call, sha256);
        } finally {
            uploads.release();
        }
    }

    private HttpResponse store(AdminRequest call, String sha256) {
        ByteString body = TextBody.bytes(
                call.request(), system, call.caller().isLimited() ? Bundle.MAX_BYTES_OF_TEAM : Bundle.MAX_FILE_BYTES);
        return runOn(blocking, () -> {
            byte[] content = body.toArrayUnsafe();
            if (!Sha256.hex(content).equals(sha256)) {
                throw AdminException.badRequest(
                        "body",
                        "The content does not have this digest. Nothing was stored.",
                        "the content whose SHA-256 is in the path");
            }
            if (PrivateKeys.isIn(content)) {
                throw AdminException.of(
                        422,
                        "invalid-bundle",
                        "The bundled files are invalid",
                        "The content " + PrivateKeys.PROBLEM + ". Nothing was stored.");
            }
            config.bundles().store(content, Uploader.of(call.caller()));
            return AdminResponses.json(200, new FilesReport.Stored(sha256, content.length));
        });
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery();
        String sha256 = digest("sha256", call.segment("sha256"));
        return runOn(blocking, () -> {
            byte[] content = Optional.of(sha256)
                    .filter(_ -> mayRead(call.caller(), sha256))
                    .flatMap(config.bundles()::read)
                    .orElseThrow(() -> AdminException.notFound(
                            "sha256",
                            "There is no such content, or it is another team's.",
                            "a digest of GET /v1/config/files"));
            // A browser must not run a bundled page with the rights of the dashboard.
            return HttpResponse.create()
                    .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, content))
                    .addHeader(AdminResponses.header("Cache-Control", "no-store"))
                    .addHeader(AdminResponses.header("X-Content-Type-Options", "nosniff"));
        });
    }

    private boolean mayRead(AdminCaller caller, String sha256) {
        return config.bundles().size(sha256, Uploader.of(caller)).isPresent()
                || config.live().configuration().parts().files(caller.part()).files().values().stream()
                        .anyMatch(content -> content.sha256().equals(sha256));
    }
}
