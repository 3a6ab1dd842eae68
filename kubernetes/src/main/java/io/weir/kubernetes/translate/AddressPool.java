package io.weir.kubernetes.translate;

import java.util.BitSet;
import java.util.Optional;
import java.util.regex.Pattern;

/** The addresses of an IPv4 network. The first is for Ingresses, and each Gateway takes one of the others. */
final class AddressPool {
    private static final Pattern ADDRESS = Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");
    private static final int INGRESS = 1;

    private final long base;
    private final int size;
    private final BitSet taken = new BitSet();

    AddressPool(String network) {
        check(network);
        String[] parts = network.split("/", -1);
        size = 1 << (32 - Integer.parseInt(parts[1]));
        base = number(parts[0]) & -size;
        taken.set(0, INGRESS + 1);
    }

    static void check(String network) {
        if (!network.matches(".*/([89]|[12]\\d|30)") || number(network.substring(0, network.lastIndexOf('/'))) < 0) {
            throw new IllegalArgumentException(
                    "\"" + network + "\" is not an IPv4 network from /8 to /30, such as 127.0.10.0/24");
        }
    }

    /** Negative if it is no address. */
    private static long number(String address) {
        if (!ADDRESS.matcher(address).matches()) {
            return -1;
        }
        long number = 0;
        for (String part : address.split("\\.", -1)) {
            if (Integer.parseInt(part) > 255) {
                return -1;
            }
            number = number << 8 | Integer.parseInt(part);
        }
        return number;
    }

    String ofIngresses() {
        return address(INGRESS);
    }

    /** Whether the address is in the pool and was free. */
    boolean take(String address) {
        long index = number(address) - base;
        boolean free = index >= 0 && index < size - 1 && !taken.get((int) index);
        if (free) {
            taken.set((int) index);
        }
        return free;
    }

    Optional<String> takeNext() {
        String address = address(taken.nextClearBit(0));
        return take(address) ? Optional.of(address) : Optional.empty();
    }

    private String address(int index) {
        long number = base + index;
        return (number >> 24) + "." + (number >> 16 & 255) + "." + (number >> 8 & 255) + "." + (number & 255);
    }
}
