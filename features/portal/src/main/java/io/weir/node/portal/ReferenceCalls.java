package io.weir.node.portal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The calls that describe the APIs of a plan. Visitors of a public portal can make them, so the large responses are kept. */
final class ReferenceCalls {
    private static final long MAX_KEPT_BYTES = 32L * 1024 * 1024;

    private final Cache<List<?>, Reply> kept = Caffeine.newBuilder()
            .maximumWeight(MAX_KEPT_BYTES)
            .<List<?>, Reply>weigher((_, reply) -> 1024 + reply.body().length + reply.gzipped().length)
            .softValues()
            .build();
    private final PortalPolicy portal;
    private final Catalog catalog;
    private final Accounts accounts;

    ReferenceCalls(PortalPolicy portal, Catalog catalog, Accounts accounts) {
        this.portal = portal;
        this.catalog = catalog;
        this.accounts = accounts;
    }

    private List<ApiDocument> documents(Call call, String plan) {
        if (!portal.plans().contains(plan)
                && call.caller()
                        .flatMap(_ -> accounts.find(call, accounts.rows()))
                        .filter(seat -> seat.account().plan().equals(plan))
                        .isEmpty()) {
            throw Refusal.notFound("There is no such plan.");
        }
        return catalog.documents(plan);
    }

    private ApiDocument document(Call call, String plan, int index) {
        List<ApiDocument> documents = documents(call, plan);
        if (index >= documents.size()) {
            throw Refusal.notFound("The plan has no such API.");
        }
        return documents.get(index);
    }

    private Function<Catalog.Entry, String> origins(Call call) {
        return catalog.origins(portal, call.site());
    }

    /** With all operations. */
    Reply apis(Call call, String plan) {
        return list(call, plan, "apis", document -> document.summary(origins(call)));
    }

    /** With what the page needs beside the OpenAPI files. */
    Reply outlines(Call call, String plan) {
        return list(
                call,
                plan,
                "outlines",
                document -> document.outline(origins(call))
                        .put(
                                "cors",
                                CorsAdvice.of(
                                                document.entries(),
                                                origins(call),
                                                call.site().origin())
                                        .orElse(null)));
    }

    private Reply list(Call call, String plan, String kind, Function<ApiDocument, ObjectNode> view) {
        List<ApiDocument> documents = documents(call, plan);
        return kept.get(List.of(kind, plan, call.site()), _ -> {
            ObjectNode json = Reply.object();
            ArrayNode apis = json.putArray("apis");
            documents.forEach(document -> apis.add(
                    view.apply(document).put("openapi", "plans/" + plan + "/apis/" + apis.size() + "/openapi.json")));
            return Reply.json(200, json).compressed();
        });
    }

    Reply openApi(Call call, String plan, int index) {
        ApiDocument document = document(call, plan, index);
        return kept.get(
                List.of(document, call.site()),
                _ -> Reply.json(200, document.download(origins(call))).compressed());
    }

    Reply frame(Call call, String plan, int index) {
        return PageFiles.frame(document(call, plan, index).entries().stream()
                .map(origins(call))
                // The client has chosen the host of the site.
                .map(origin -> origin.equals(call.site().origin()) ? "'self'" : origin)
                .filter(source -> source.equals("'self'")
                        || PortalPolicy.ORIGIN.matcher(source).matches())
                .distinct()
                .toList());
    }
}
