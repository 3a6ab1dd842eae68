package io.weir.node.sheets;

import static io.weir.node.support.Waits.runOn;

import io.weir.cli.ConsumerSheet;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.TextBody;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeModule;
import io.weir.protocol.admin.SheetReport;
import java.io.IOException;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/consumers-from-csv}. */
public final class SheetsModule implements NodeModule {
    private static final long MAX_BYTES = 8 << 20;

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add((routes, _, _) -> routes.addQuery(
                "/v1/consumers-from-csv",
                AdminRole.CONSUMERS,
                "converts CSV to the lines of an import, and stores nothing",
                call -> convert(call, admin)));
    }

    private static HttpResponse convert(AdminRequest call, AdminParts admin) {
        call.allowQuery("allow-short-keys", "skip-columns");
        boolean allowsShortKeys = call.flag("allow-short-keys");
        List<String> skipped = call.query("skip-columns")
                .map(names -> List.of(names.split(",", -1)))
                .orElse(List.of());
        String text = TextBody.read(call.request(), admin.system(), MAX_BYTES);
        return runOn(admin.blocking(), () -> AdminResponses.json(200, read(text, allowsShortKeys, skipped)));
    }

    private static SheetReport read(String text, boolean allowsShortKeys, List<String> skipped) {
        try {
            ConsumerSheet sheet = ConsumerSheet.read(text, allowsShortKeys, skipped);
            return new SheetReport(
                    sheet.lines().stream()
                            .map(line -> new SheetReport.Line(line.number(), line.json(), line.cause()))
                            .toList(),
                    sheet.warnings());
        } catch (IOException e) {
            throw AdminException.badRequest(
                    "body", "The file cannot be imported: " + e.getMessage() + ".", "CSV with the column name");
        }
    }
}
