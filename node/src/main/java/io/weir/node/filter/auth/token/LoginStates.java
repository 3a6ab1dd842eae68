package io.weir.node.filter.auth.token;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Generates the {@code state} of logins (RFC 6749 §10.12). Its prefix names the login cookie and comes from a small
 * rotating set, because all login cookies reach the callback together and must fit a request head even with a hundred
 * tabs. The oldest is overwritten. Thread-safe.
 */
final class LoginStates {
    static final int NAME_LENGTH = 8;
    /** 84 random bits follow the name. */
    private static final int RANDOM_LENGTH = LoginTicket.STATE_LENGTH - NAME_LENGTH;

    /** Cookie size classes by return URL length: about 0.5 KB, 1 KB and up to 4 KB. */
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

    /** @param returnTo the page to return to */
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
