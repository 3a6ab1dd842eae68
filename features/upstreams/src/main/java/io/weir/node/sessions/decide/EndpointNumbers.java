package io.weir.node.sessions.decide;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/** Numbers the endpoints that the entries of a table name. One thread writes, and any thread reads names. */
final class EndpointNumbers {
    /** A number rests while so many others are free, because a reader may still hold it. */
    private static final int RESTING = 1_024;

    private final int max;
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Queue<Integer> free = new ArrayDeque<>();
    private volatile String[] names = new String[4];
    private int[] users = new int[4];
    private int count;

    EndpointNumbers(int max) {
        this.max = max;
    }

    String name(int number) {
        return names[number];
    }

    int take(String name) {
        int number = numbers.computeIfAbsent(name, this::add);
        users[number]++;
        return number;
    }

    private int add(String name) {
        int number = free.size() > RESTING || count > max ? free.remove() : count++;
        String[] all = names;
        if (number == all.length) {
            all = Arrays.copyOf(all, 2 * number);
            users = Arrays.copyOf(users, 2 * number);
        }
        all[number] = name;
        names = all;
        return number;
    }

    void release(int number) {
        if (--users[number] == 0) {
            numbers.remove(names[number]);
            free.add(number);
        }
    }
}
