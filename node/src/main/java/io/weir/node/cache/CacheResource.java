package io.weir.node.cache;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.EnumNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import io.weir.protocol.admin.CachesReport;
import io.weir.protocol.admin.RevocationsReport;
import io.weir.protocol.admin.StoredReport;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestParser;
import io.weir.protocol.http.value.PercentEncoding;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/cache}: inspects this node's caches and purges entries on all nodes. */
public final class CacheResource implements AdminExtension {
    private static final String EXPECTED = "one of url, prefix, tag and all=true";
    private static final String ADDRESS = "http(s)://HOST/PATH, with the host that clients use";
    private static final int MAX = 5_000;
    private static final int MAX_LENGTH = 1024;

    private static final int MAX_SHOWN = 100;
    private static final int MAX_URL_LENGTH = 1024;

    /** Scheme, authority, path and query. {@code java.net.URI} rejects URLs that browsers send, such as {@code /a|b}. */
    private static final Pattern URL =
            Pattern.compile("(https?)://([^/?#@]+)(/[^?#]*)?(\\?[^#]*)?", Pattern.CASE_INSENSITIVE);

    private final PurgeService purgeService;
    private final InstantSource clock;
    private final Executor blocking;

    /** @param blocking runs cache scans, which are slow on a large cache */
    public CacheResource(PurgeService purgeService, Executor blocking, InstantSource clock) {
        this.clock = clock;
        this.purgeService = purgeService;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/cache", AdminRole.VIEWER, "cache statistics of this node", this::get)
                .add("GET", "/v1/cache/lookup", AdminRole.VIEWER, "this node's cache entries for a URL", this::lookup)
                .add("DELETE", "/v1/cache", AdminRole.OPERATOR, "purges cached responses on all nodes", this::purge);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(new CachesReport(
                purgeService.caughtUp(),
                purgeService.stats().stream().map(CacheResource::report).toList()));
    }

    HttpResponse lookup(AdminRequest call) {
        call.allowQuery("url");
        call.requiredQuery("url", ADDRESS);
        String url = address(call, "url").orElseThrow();
        List<Caches.Found> found = runOn(blocking, () -> purgeService.find(url, MAX_SHOWN));
        return AdminResponses.json(200, report(found));
    }

    private StoredReport report(List<Caches.Found> found) {
        return new StoredReport(
                purgeService.caughtUp(),
                found.stream()
                        .map(one -> new StoredReport.Answer(
                                one.policy(),
                                one.route(),
                                one.status(),
                                one.age(),
                                one.ttl(),
                                one.bytes(),
                                one.etag(),
                                one.tags()))
                        .toList());
    }

    HttpResponse purge(AdminRequest call) {
        call.allowQuery("url", "prefix", "tag", "all");
        Purge purge = purgeOf(call);
        if (purgeService.count() >= MAX) {
            throw AdminException.of(
                    409,
                    "too-many-purges",
                    "Too many purges",
                    "There were " + MAX + " within ten minutes. Purge by prefix or tag, or everything.");
        }
        String kind = EnumNames.of(purge.kind());
        call.attempt().changed(List.of("cache: purged " + (kind + " " + purge.value()).strip()));
        return response(await(purgeService.purge(purge)));
    }

    private static Purge purgeOf(AdminRequest call) {
        List<Purge> asked = new ArrayList<>();
        address(call, "url").ifPresent(url -> asked.add(new Purge(Purge.Kind.URL, url)));
        address(call, "prefix").ifPresent(url -> asked.add(new Purge(Purge.Kind.PREFIX, url)));
        call.query("tag").ifPresent(tag -> asked.add(new Purge(Purge.Kind.TAG, tag(tag))));
        if (call.flag("all")) {
            asked.add(new Purge(Purge.Kind.ALL, ""));
        }
        if (asked.size() != 1) {
            throw AdminException.badRequest("query", "The request has " + asked.size() + " purge selectors.", EXPECTED);
        }
        return asked.getFirst();
    }

    private static Optional<String> address(AdminRequest call, String name) {
        return call.query(name)
                .map(text -> normalizedUrl(text)
                        .orElseThrow(() -> AdminException.badRequest(
                                name, "The value is not a valid URL of at most 1024 characters.", ADDRESS)));
    }

    private static String tag(String tag) {
        boolean good = !tag.isEmpty()
                && tag.length() <= MAX_LENGTH
                && tag.chars().allMatch(c -> c > ' ' && c < 127 && c != ',');
        if (!good) {
            throw AdminException.badRequest("tag", "The tag is invalid.", "visible ASCII without commas");
        }
        return tag;
    }

    private HttpResponse response(PurgeService.Purged purged) {
        if (!purged.spread().stored()) {
            throw AdminException.notStored();
        }
        return AdminResponses.json(
                purged.spread().everywhere() ? 200 : 202,
                new RevocationsReport.Applied(
                        purged.id(),
                        purged.spread().applied(),
                        purged.spread().missing(),
                        clock.instant().toString()));
    }

    private static CachesReport.Cache report(Caches.Stats of) {
        return new CachesReport.Cache(
                of.policy(),
                of.entries(),
                of.bytes(),
                of.maxBytes(),
                of.hits(),
                of.stale(),
                of.misses(),
                of.revalidated(),
                of.coalesced(),
                of.passed(),
                of.stored(),
                of.noRoom(),
                removed(of.removed()),
                of.peerHits(),
                of.peerMisses(),
                of.peerFailures(),
                of.peerServed(),
                disk(of.disk()));
    }

    private static CachesReport.Disk disk(Caches.Disk of) {
        return new CachesReport.Disk(of.on(), of.entries(), of.bytes(), of.maxBytes(), of.found(), of.corrupt());
    }

    private static CachesReport.Removed removed(Caches.Removed of) {
        return new CachesReport.Removed(of.size(), of.expired(), of.replaced(), of.invalidated(), of.purged());
    }

    /**
     * Normalizes a URL as the gateway does for requests, so that purging {@code /caf\u00e9/../a} or a URL with the
     * default port matches the cached entry. Empty if the text is not a valid request URL.
     */
    private static Optional<String> normalizedUrl(String text) {
        if (text.length() > MAX_URL_LENGTH || text.chars().anyMatch(c -> c <= ' ')) {
            return Optional.empty();
        }
        StringBuilder ascii = new StringBuilder();
        for (byte octet : Normalizer.normalize(text, Normalizer.Form.NFC).getBytes(StandardCharsets.UTF_8)) {
            if (octet < 0) {
                PercentEncoding.escape(ascii, octet & 0xff);
            } else {
                ascii.append((char) octet);
            }
        }
        Matcher url = URL.matcher(ascii);
        return url.matches() ? asked(url) : Optional.empty();
    }

    private static Optional<String> asked(Matcher url) {
        boolean secure = "https".equalsIgnoreCase(url.group(1));
        String path = Objects.requireNonNullElse(url.group(3), "/");
        String query = Objects.requireNonNullElse(url.group(4), "");
        byte[] lines = ("GET " + path + query + " HTTP/1.1\r\nHost: " + url.group(2) + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        ParsedRequest head = new ParsedRequest(lines.length);
        if (!RequestParser.acceptingHiddenParents(head).parseWhole(lines)) {
            return Optional.empty();
        }
        String host = head.text(head.hostStart(), head.authorityEnd());
        String implied = secure ? ":443" : ":80";
        String named = host.endsWith(implied) ? host.substring(0, host.length() - implied.length()) : host;
        return Optional.of((secure ? "https://" : "http://") + named + head.forwardedPath() + query);
    }
}
