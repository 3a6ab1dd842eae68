package io.weir.policy.cache.decide;

/** Decides whether a shared cache may store a response to GET (RFC 9111 §3). */
public final class Storability {
    private Storability() {}

    /** The decision, with its {@code Cache-Status} detail. */
    public enum Verdict {
        STORE(""),
        REQUEST_NO_STORE("request-no-store"),
        STATUS("status"),
        NO_STORE("no-store"),
        PRIVATE("private"),
        AUTHORIZATION("authorization"),
        PERSONAL("personal"),
        SET_COOKIE("set-cookie"),
        VARY_ANYTHING("vary"),
        USELESS("no-freshness"),
        TOO_LARGE("too-large"),
        STREAM("stream");

        private final String word;

        Verdict(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    /**
     * The relevant properties of a response.
     *
     * @param authorized the request had a credential
     * @param personal the request had a cookie or the like that is in neither the key nor {@code Vary}
     * @param setsCookie it sets a cookie that no directive excludes
     * @param validator it can be revalidated
     */
    public record Response(
            int status,
            CacheControl control,
            boolean expires,
            boolean authorized,
            boolean personal,
            boolean setsCookie,
            boolean variesByAnything,
            boolean validator) {}

    /** @param lifetime from {@link CacheFreshness#lifetime} */
    public static Verdict of(CacheControl request, Response response, long lifetime) {
        CacheControl control = response.control();
        if (request.noStore()) {
            return Verdict.REQUEST_NO_STORE;
        }
        boolean understood = control.mustUnderstand() && isUnderstood(response.status());
        if (response.status() < 200
                || response.status() == 206
                || response.status() == 304
                || isAboutTheRequest(response.status())
                || control.mustUnderstand() && !understood) {
            return Verdict.STATUS;
        }
        if (control.noStore() && !understood) {
            return Verdict.NO_STORE;
        }
        if (control.isPrivate()) {
            return Verdict.PRIVATE;
        }
        Verdict ofCredentials = ofCredentials(response, lifetime);
        if (ofCredentials != Verdict.STORE) {
            return ofCredentials;
        }
        if (response.setsCookie()) {
            return Verdict.SET_COOKIE;
        }
        return response.variesByAnything() ? Verdict.VARY_ANYTHING : useful(response, lifetime);
    }

    /**
     * For a response that is storable after a policy has edited it. An edit can give a lifetime, but cannot undo a restriction of the
     * backend or make an error last. Only with {@code public} or {@code s-maxage} does it share a response to credentials.
     *
     * @param own the backend's response, and {@code lifetime} its own
     */
    public static Verdict ofEdited(Response own, long lifetime, CacheControl edited) {
        CacheControl control = own.control();
        if (control.noStore() || control.noCache() && !edited.noCache()) {
            return Verdict.NO_STORE;
        }
        if (control.isPrivate()
                || !edited.privateFields().containsAll(control.privateFields())
                || !edited.noCacheFields().containsAll(control.noCacheFields())) {
            return Verdict.PRIVATE;
        }
        if (own.status() >= 400 && (lifetime == 0 || isAboutTheRequest(own.status()))) {
            return Verdict.STATUS;
        }
        return namesSharedCaches(edited) ? Verdict.STORE : ofCredentials(own, lifetime);
    }

    private static Verdict ofCredentials(Response response, long lifetime) {
        CacheControl control = response.control();
        boolean forEveryone = isForEveryone(control, response.expires(), lifetime);
        if (response.authorized() && !namesSharedCaches(control) && !(control.mustRevalidate() && forEveryone)) {
            return Verdict.AUTHORIZATION;
        }
        return response.personal() && !forEveryone ? Verdict.PERSONAL : Verdict.STORE;
    }

    private static boolean namesSharedCaches(CacheControl control) {
        return control.isPublic() || control.sMaxAge() >= 0;
    }

    /** §3.5: directives that allow sharing a response to an authenticated request. */
    public static boolean isShareable(CacheControl control) {
        return control.mustRevalidate() || namesSharedCaches(control);
    }

    /**
     * Whether the response itself allows its use without a request to the backend. A lifetime from the policy does not, and neither does a
     * validator: backends answer conditional requests with 304 whoever sends them.
     */
    public static boolean isForEveryone(CacheControl control, boolean expires, long lifetime) {
        boolean stated = expires || control.maxAge() >= 0 || control.sMaxAge() >= 0;
        return (control.isPublic() || stated && lifetime > 0) && !isAlwaysRevalidated(control, lifetime);
    }

    /** Whether each use needs its own request to the backend. */
    public static boolean isAlwaysRevalidated(CacheControl control, long lifetime) {
        return control.noCache() || lifetime == 0 && (control.forbidsStale() || control.staleWhileRevalidate() <= 0);
    }

    /** @param type a media type in lower case, without parameters */
    public static boolean isAsset(String type) {
        return switch (type) {
            case "text/css", "text/javascript", "application/javascript", "application/wasm" -> true;
            default -> type.startsWith("image/") || type.startsWith("font/");
        };
    }

    private static Verdict useful(Response response, long lifetime) {
        CacheControl control = response.control();
        boolean explicit = control.isPublic()
                || response.expires()
                || control.maxAge() >= 0
                || control.sMaxAge() >= 0
                || isHeuristic(response.status());
        boolean reusable = lifetime > 0 || (response.validator() || control.allowsStale()) && response.status() == 200;
        return explicit && reusable ? Verdict.STORE : Verdict.USELESS;
    }

    /** RFC 9110 §15.1: heuristically cacheable statuses. */
    static boolean isHeuristic(int status) {
        return switch (status) {
            case 200, 203, 204, 206, 300, 301, 308, 404, 405, 410, 414, 501 -> true;
            default -> false;
        };
    }

    /**
     * Errors specific to one request (credentials, size, headers, rate). Caching them would let one bad request deny
     * the URL to all clients. RFC 6585 forbids storing 428, 429, 431 and 511.
     */
    private static boolean isAboutTheRequest(int status) {
        return switch (status) {
            case 400, 401, 406, 407, 408, 411, 412, 413, 415, 416, 417, 421, 425, 426, 428, 429, 431, 511 -> true;
            default -> false;
        };
    }

    /** Whether a response with this status shows that the stored one is obsolete. A 401 does: it is no longer public. */
    public static boolean supersedes(int status) {
        return status < 500 && status != 304 && (status == 401 || !isAboutTheRequest(status));
    }

    /** §5.2.2.3: statuses whose caching rules are implemented. */
    private static boolean isUnderstood(int status) {
        return isHeuristic(status) && status != 206 || status == 302 || status == 307;
    }
}
