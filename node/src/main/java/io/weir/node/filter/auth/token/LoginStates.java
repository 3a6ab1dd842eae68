package io.weir.node.filter.auth.token;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes the {@code state} of logins (RFC 6749 §10.12). Its first characters name the browser's cookie, and there are few of
 * them: all cookies of logins arrive together at the callback path, and have to fit into a head when a browser opens a hundred
 * tabs. The oldest makes room for the next. Thread-safe.
 */
final class LoginStates {
    static final int NAME_LENGTH = 8;
    /** 84 random bits follow the name. */
    private static final int RANDOM_LENGTH = LoginTicket.STATE_LENGTH - NAME_LENGTH;

    /** Cookies of so many kinds, by the length of the page that is wanted: of half a kilobyte, of one, and of up to four. */
    private enum Size {
        SHORT(0, 20, 120),
        LONG(20, 4, 400),
        MAX_LENGTH(24, 2, Integer.MAX_VALUE);

        private final int first;
        private final int count;
        private final int most;

        Size(int first, int count, int most) {
            this.first = first;
            this.count = count;
            this.most = most;
        }
    }

    private final AtomicInteger next = new AtomicInteger((int) System.nanoTime());

    /** @param returnTo the page that is wanted */
    String next(String returnTo) {
        for (Size size : Size.values()) {
            if (returnTo.length() <= size.most) {
                int slot = size.first + Math.floorMod(next.getAndIncrement(), size.count);
                return "login-" + (char) ('0' + slot / 10) + (char) ('0' + slot % 10)
                        + Randoms.text(RANDOM_LENGTH).substring(0, RANDOM_LENGTH);
            }
        }
        throw new IllegalStateException("no size fits this length");
    }
}
