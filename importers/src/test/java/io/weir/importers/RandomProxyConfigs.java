package io.weir.importers;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates configurations of nginx and HAProxy, and requests for them. ONE, TWO, PORT and ROOT are placeholders. */
final class RandomProxyConfigs {
    static final List<String> FILES =
            List.of("index.html", "a/index.html", "a/x.css", "b/index.html", "b/x.css", "x.css", "x.html");

    /** The backends deny it for guests. */
    static final String AUTH = "/check";

    /** The password is that of the requests. */
    static final String USERS = "ada:$apr1$weir$PiGTVPnLanMD6jMm5R9.l1\n";

    /** The backends respond to it with {@code X-Accel-Redirect}. */
    static final String DOWNLOAD = "/download";

    static final Map<String, String> MAPS = Map.of(
            "paths.map", "# A comment.\n/a one\n/a/b   two\n/b/ nobody\n/x two\n/x one\n",
            "regexes.map", "\\.css$ two\n^/a/ one\n^/(a|b)/ two\n",
            "hosts.map", "a.test one\nB.test one\nb.test two\nwww.a.test one\nc.test nobody\n",
            "networks.map", "127.0.0.0/8 one\n127.0.0.0/24 two\n");

    private final Random random;
    private boolean downloads;

    RandomProxyConfigs(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String rarely(String... choices) {
        return random.nextInt(4) == 0 ? any(choices) : "";
    }

    private String upTo(int count, Supplier<String> line) {
        return Stream.generate(line).limit(random.nextInt(count + 1)).collect(Collectors.joining("\n", "", "\n"));
    }

    String request() {
        String path = any("", "", "/a", "/a", "/b", "/a/b", "/ab", "/A")
                + any("/", "/x", "/x.css", "/x.php", "/.git", "/.well-known/x", "/b", "/a", "/a/", "/7");
        String method = any("GET", "GET", "GET", "POST");
        return method + " " + (downloads && random.nextInt(8) == 0 ? DOWNLOAD : path) + any("", "", "?q=1", "?q=2&r=1")
                + " HTTP/1.1\r\nHost: "
                + any("a.test", "a.test", "b.test", "www.a.test", "x.www.a.test", "c.test", "a.test:81") + "\r\n"
                + rarely("X-Role: guest\r\n", "X-Role: staff\r\n", "X-Role: staff, guest\r\n")
                + rarely("Cookie: s=1\r\n", "Cookie: t=1; s=2\r\n")
                + any("", "Authorization: Basic YWRhOnNlY3JldA==\r\n") + rarely("X-Client: 10.0.0.1\r\n")
                + rarely("X-Test: forged\r\n") + (method.equals("POST") ? "Content-Length: 4\r\n\r\ntext" : "\r\n");
    }

    String nginx() {
        StringBuilder text = new StringBuilder("""
                upstream app { server ONE; }
                map $http_x_role $backend { default ONE; guest TWO; ~^staff app; }
                map $uri $moved { /a/x /new; ~^/b/(?<rest>.+)$ /new/$rest; }
                geo $office { default 0; 10.0.0.0/8 1; }
                map $http_x_role $known { ~.* 1; default 0; }
                """);
        downloads = random.nextInt(4) == 0;
        text.append(responseHeader())
                .append(rarely("set_real_ip_from 127.0.0.1; real_ip_header X-Client;\n"))
                .append(rarely(inherited()));
        Set<String> names = new HashSet<>();
        for (int servers = 1 + random.nextInt(3); servers > 0; servers--) {
            String name = any("a.test", "b.test", "*.a.test", "*.www.a.test", "www.*", "~^(b|c)\\.test$");
            if (names.add(name)) {
                text.append("server { listen 127.0.0.1:PORT")
                        .append(random.nextInt(4) == 0 && names.add("") ? " default_server" : "")
                        .append("; server_name ")
                        .append(name)
                        .append("; root ROOT;\n")
                        .append(rarely(step()))
                        .append(headers())
                        .append(responseHeader())
                        .append(rarely(withheld()))
                        .append(rarely(inherited()))
                        .append(
                                "location = /auth { internal; proxy_pass_request_body off; proxy_set_header Content-Length \"\"; proxy_pass http://ONE"
                                        + AUTH + "; }\n")
                        .append(downloads ? "location ~ ^/internal/(.*) { internal; try_files /$1 =404; }\n" : "")
                        .append(rarely("location = /index.html { " + responseHeader() + " }\n"))
                        .append(locations("", 5))
                        .append("location @app { ")
                        .append(headers())
                        .append(" proxy_pass http://TWO; }\n}\n");
            }
        }
        return text.toString();
    }

    private String locations(String parent, int count) {
        Set<String> used = new HashSet<>();
        return upTo(count, () -> {
            String path =
                    parent.isEmpty() ? any("/", "/", "/a", "/a/", "/a/b/", "/b/", "/a/b") : parent + any("b/", "x");
            String head = any(
                    path,
                    path,
                    path,
                    "^~ " + path,
                    "= " + path,
                    any("~ \\.css$", "~* ^/a/", "~ ^/(a|b)/(\\d+)$", "~ /\\.(?!well-known)", "~ \\.php$"));
            if (!used.add(head.replace("^~ ", ""))) {
                return "";
            }
            boolean prefix = !head.matches("[~=].*");
            return "location " + head + " { " + rarely(step()) + rarely(step()) + responseHeader() + rarely(inherited())
                    + content(head.startsWith("~") ? "" : path, prefix)
                    + (prefix && path.endsWith("/") && parent.isEmpty() && random.nextInt(4) == 0
                            ? locations(path, 2)
                            : "")
                    + " }";
        });
    }

    private String step() {
        String test = any(
                "$host = a.test",
                "$host != b.test",
                "$http_x_role = guest",
                "$http_x_role",
                "$http_x_role !~ ^staff",
                "$arg_q = 1",
                "$cookie_s",
                "$known = 0",
                "$office",
                "$request_method = POST",
                "$request_method !~ ^(GET|HEAD)$",
                "$request_uri ~ ^/a/.*q=",
                "$args ~ r=1",
                "$scheme = http");
        return any(
                        "if (" + test + ") { return " + any("403", "301 https://$host$request_uri", "302 /login")
                                + "; }",
                        "if (" + test + ") { set $flag 1; } if ($flag) { return 410; }",
                        "if ($moved) { return 301 $moved; }",
                        "if ($host ~ ^www\\.(.+)$) { return 301 https://$1$request_uri; }",
                        "rewrite ^/a/(.*)$ /b/$1 " + any("last", "break", "permanent", "") + ";",
                        "rewrite ^/b/(\\d+)$ /item?id=$1 " + any("break", "redirect") + ";",
                        "rewrite ^/x$ /x.html last;",
                        "rewrite ^(.+)/$ $1 permanent;")
                + "\n";
    }

    private String responseHeader() {
        return rarely("add_header X-Out " + any("a", "b", "$host") + any("", " always") + ";");
    }

    /** Directives that every level may have. */
    private String inherited() {
        String password = "auth_basic staff; auth_basic_user_file ROOT/users;";
        return any(
                password,
                "auth_basic off;",
                "satisfy any; allow 10.0.0.0/8; deny all; " + password,
                "auth_request " + any("/auth;", "/auth;", "off;"),
                "client_max_body_size " + any("2;", "0;"),
                "expires " + any("1h;", "off;", "-1;"),
                "index " + any("x.css;", "missing.html index.html;"));
    }

    private String withheld() {
        return "proxy_pass_request_headers " + any("on;", "on;", "on;", "off;");
    }

    private String headers() {
        return any("", "proxy_set_header Host " + any("$host", "$http_host", "inner.test") + ";")
                + any(
                        "",
                        "proxy_set_header X-Real-IP $remote_addr; proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Forwarded-Proto $scheme;")
                + rarely("proxy_set_header X-Test "
                        + any("\"\"", "fixed", "$scheme://$host", "$http_x_role", "$request_method") + ";");
    }

    private String content(String path, boolean prefix) {
        String proxy = headers() + " proxy_pass http://" + any("ONE", "TWO", "app");
        return any(
                proxy + ";",
                proxy + ";",
                proxy + (path.isEmpty() ? "" : any("/", "/v2/", "/v2", path)) + ";",
                any(headers() + " proxy_pass http://$backend;", "limit_except GET { deny all; } " + proxy + ";"),
                any("deny all;", "allow 10.0.0.0/8; deny all;", "allow 127.0.0.1; deny 127.0.0.0/8;", "internal;")
                        + proxy + ";",
                any("return 204;", "return 200 pong;", "return 404;", "return 308 /new$request_uri;"),
                any(
                        "",
                        "try_files $uri $uri/ =404;",
                        "try_files $uri $uri.html @app;",
                        "try_files $uri =410;",
                        "try_files $uri $uri/ /index.html;"),
                prefix && path.endsWith("/")
                        ? "alias ROOT/a/;" + any("", "location ~ \\.(css|js)$ { " + responseHeader() + " }")
                        : proxy + ";");
    }

    String haproxy() {
        return """
                global
                setenv ROLE guest
                presetenv ROLE staff
                presetenv SWITCH 1
                defaults
                mode http
                timeout connect 10s
                timeout client 30s
                timeout server 30s
                frontend web
                bind 127.0.0.1:PORT
                """
                + "http-request set-var(txn.path) path\n" + upTo(2, this::responseRule)
                + any("", "option forwardfor\n") + "acl first " + acl() + "\nacl first " + acl() + "\nacl second "
                + acl() + "\n"
                + upTo(4, () -> rule() + condition(true))
                + upTo(3, () -> "use_backend " + any("one", "two") + condition(true))
                + rarely("use_backend " + lookup() + any("", condition(true)) + "\n")
                + any("", "default_backend one\n", "default_backend two\n")
                + "backend one\n" + upTo(2, () -> rule() + any("", condition(false))) + "server a ONE\n"
                + "backend two\n" + upTo(1, this::responseRule) + upTo(1, () -> rule() + condition(false))
                + "server a TWO\n";
    }

    private String lookup() {
        return any(
                "%[path,map_beg(ROOT/paths.map)]",
                "%[path,map(\"ROOT/paths.map\",two)]",
                "%[path,map_end(ROOT/paths.map,one)]",
                "%[path,map_reg(ROOT/regexes.map)]",
                "%[req.hdr(host),lower,map(ROOT/hosts.map,two)]",
                "%[hdr(host),field(1,:),lower,map_dom(ROOT/hosts.map)]",
                "%[src,map_ip(ROOT/networks.map)]");
    }

    private String responseRule() {
        Supplier<String> term = () -> rarely("!") + "{ "
                + any(
                        "status 200",
                        "status ge 400",
                        "status 300:404",
                        "status lt 300 403",
                        "method POST",
                        "var(txn.path) -m beg /a",
                        "path_beg /a",
                        "src 127.0.0.1")
                + " }";
        return any("http-response ", "http-response ", "http-after-response ")
                + any(
                        "del-header X-Out",
                        any("set", "add") + "-header X-Out "
                                + any("a", "\"$ROLE\"", "%[status]", "%[method]", "is-%[res.fhdr(X-Backend)]"))
                + any("", any(" if ", " unless ") + term.get() + rarely(" " + term.get(), " || " + term.get()));
    }

    private String acl() {
        return any(
                "hdr(X-Role) \"$ROLE\"",
                "hdr(X-Role) \"${ROLE}\"s",
                any("env(SWITCH) -m bool", "env(ROLE) -m bool", "env(ROLE) guest"),
                "path_beg /a",
                "path_beg /a/ /b/",
                "path /a /x",
                "path_end .css .php",
                "path_dir b",
                "path_beg -i /a/",
                "path_reg ^/(a|b)/\\d+$",
                "hdr(host) -i a.test",
                "hdr(host) -i a.test:81 b.test",
                "hdr_beg(host) -i www.",
                "hdr(host),field(1,:) -i a.test",
                "hdr(X-Role) guest",
                "req.fhdr(X-Role) guest",
                "hdr(X-Role) -m found",
                "method POST",
                "url_param(q) 1",
                "req.cook(s) 2",
                "src 127.0.0.0/8",
                "src 10.0.0.0/8",
                "ssl_fc",
                "url_sub r=1");
    }

    private String condition(boolean named) {
        Supplier<String> term =
                () -> rarely("!") + (named && random.nextBoolean() ? any("first", "second") : "{ " + acl() + " }");
        return any(" if ", " if ", " if ", " unless ")
                + term.get()
                + rarely(" " + term.get())
                + rarely(" || " + term.get());
    }

    private String rule() {
        return any(
                "http-request deny",
                "http-request deny deny_status 429",
                "http-request allow",
                "http-request return status 200 content-type text/plain string pong",
                any("http-request ", "") + "redirect "
                        + any(
                                "scheme https code 301",
                                "location /login",
                                "prefix https://new.test",
                                "prefix /p drop-query"),
                "http-request set-header X-Test " + any("fixed", "%[src]", "%[method]", "%[env(ROLE)]", "'$ROLE'"),
                "http-request del-header X-Test",
                "http-request "
                        + any(
                                "set-header X-Forwarded-Proto https",
                                "add-header X-Test more",
                                "set-header X-Real-IP %[src]"),
                "http-request "
                        + any(
                                "replace-path ^/a/(.*) /v2/\\1",
                                "set-path /v2%[path]",
                                "set-path %[path,regsub(^/b/?,/)]",
                                "set-path /fixed"));
    }
}
