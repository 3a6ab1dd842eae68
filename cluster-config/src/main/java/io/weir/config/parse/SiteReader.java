package io.weir.config.parse;

import io.weir.config.model.Listener.ListenerTcp;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.model.Listener.Site;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@code sites} of one listener. */
final class SiteReader {
    private static final String SITE = "a mapping such as { name: shop, hosts: [shop.example.com] }";

    private final Set<String> certificates = new HashSet<>();

    /** Who has each host pattern; the empty one stands for all other hosts. */
    private final Map<String, String> owners = new HashMap<>();

    private final boolean allowsClient;

    private SiteReader(boolean allowsClient) {
        this.allowsClient = allowsClient;
    }

    static List<Site> read(MappingReader listener, Optional<ListenerTls> tls, Optional<ListenerTcp> passthrough) {
        SiteReader reader =
                new SiteReader(tls.filter(terms -> !terms.hasHttp3()).isPresent() && !listener.has("tcp"));
        tls.ifPresent(terms -> reader.certificates.addAll(terms.certificates()));
        passthrough.ifPresent(tcp -> tcp.byName().keySet().forEach(host -> reader.owners.put(host, "passthrough")));
        if (listener.has("sites") && listener.has("tcp") && tls.isEmpty()) {
            listener.mistake("sites", "has no effect on a listener with tcp and without tls", "tcp.sni");
        }
        return listener.about("Groups of hosts that have their own certificates and routes.")
                .items("sites", SITE, (item, path) -> reader.site(listener.item(item, path, SITE)));
    }

    private Site site(MappingReader fields) {
        Site site = new Site(
                fields.reading()
                        .names()
                        .declare(
                                NameRegistry.Kind.SITE,
                                fields.about("The name of the site. It is unique among the sites of all listeners.")),
                RouteReader.hosts(fields.about(
                        "The hosts of the site, such as `shop.example.com`."
                                + " `*.example.com` stands for one or more labels.",
                        "all other hosts")),
                RouteReader.distinct(
                        fields.about(
                                "Names from `tls.certificates`, for clients whose SNI belongs to the"
                                        + " site. They get one that covers the host, or else the first.",
                                "the listener chooses"),
                        "certificates",
                        ValueTypes.NAME.expecting("the name of one of the listener's certificates")),
                fields.about(
                                "Asks the clients of this site alone for a"
                                        + " certificate. It is not available with `h3` or `tcp`.",
                                "that of the listener")
                        .child("client", "a mapping such as { trust: \"file:ca.pem\", mode: required }")
                        .map(ListenerReader::client));
        fields.end();
        if (site.client().isPresent() && !allowsClient) {
            fields.mistake(
                    "client", "is not available on this listener", "a listener with tls, and without h3 and tcp");
        }
        for (String host : site.hosts().isEmpty() ? List.of("") : site.hosts()) {
            String other = owners.putIfAbsent(host, "site \"" + site.name() + "\"");
            if (other != null && host.isEmpty()) {
                fields.mistake(
                        "hosts",
                        "is missing, but " + other + " already takes all other hosts",
                        "one site without hosts");
            } else if (other != null) {
                fields.mistake("hosts", "has " + host + ", which belongs to " + other, "each host once in a listener");
            }
        }
        site.certificates().stream()
                .filter(name -> !certificates.contains(name))
                .forEach(name -> fields.mistake(
                        "certificates",
                        "has \"" + name + "\", which is not among the listener's certificates",
                        "names from tls.certificates"));
        return site;
    }
}
