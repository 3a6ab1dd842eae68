package io.weir.node.admin;

import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Builds responses with a body. */
public final class AdminResponses {
    public static final ContentType JSON = ContentTypes.APPLICATION_JSON;
    static final ContentType PROBLEM = ContentTypes.parse("application/problem+json");
    public static final ContentType YAML = ContentTypes.parse("application/yaml; charset=UTF-8");
    static final ContentType OPEN_METRICS =
            ContentTypes.parse("application/openmetrics-text; version=1.0.0; charset=UTF-8");
    static final ContentType METRICS = ContentTypes.parse("text/plain; version=0.0.4; charset=UTF-8");

    private AdminResponses() {}

    public static HttpResponse json(int status, Object body) {
        return text(status, JSON, write(body));
    }

    public static HttpResponse ok(Object body) {
        return json(200, body);
    }

    static HttpResponse problem(ProblemReport report) {
        return text(report.status(), PROBLEM, write(report));
    }

    public static HttpResponse text(int status, ContentType type, String body) {
        return HttpResponse.create()
                .withStatus(status)
                .withEntity(HttpEntities.create(type, body.getBytes(StandardCharsets.UTF_8)))
                .addHeader(header("Cache-Control", "no-store"));
    }

    public static HttpHeader header(String name, String value) {
        return RawHeader.create(name, value);
    }

    public static String write(Object body) {
        return DataFormat.JSON.text(body);
    }
}
