package io.weir.node.kubernetes;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The pods of a Service as chunks of lines, {@code HOST PORT WEIGHT ZONE}. Pure. */
final class PodLists {
    static final int MAX_LINES = 100;

    private PodLists() {}

    /** A pod stays in its chunk, so no node misses it while the chunks arrive one by one. */
    static Map<Integer, String> encode(List<Endpoint> pods, Map<Integer, String> before) {
        Map<HostPort, Endpoint> left = new LinkedHashMap<>();
        pods.forEach(pod -> left.put(pod.address(), pod));
        Map<Integer, List<Endpoint>> chunks = new HashMap<>();
        before.forEach((number, text) -> text.lines().forEach(line -> {
            Endpoint kept = left.remove(pod(line).address());
            if (kept != null) {
                chunks.computeIfAbsent(number, _ -> new ArrayList<>()).add(kept);
            }
        }));
        int number = 0;
        for (Endpoint added : left.values()) {
            while (chunks.computeIfAbsent(number, _ -> new ArrayList<>()).size() >= MAX_LINES) {
                number++;
            }
            chunks.computeIfAbsent(number, _ -> new ArrayList<>()).add(added);
        }
        return chunks.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        chunk -> chunk.getValue().stream().map(PodLists::line).collect(Collectors.joining("\n"))));
    }

    /** In the same order on all nodes. */
    static List<Endpoint> decode(Map<Integer, String> chunks) {
        return chunks.values().stream()
                .flatMap(String::lines)
                .map(PodLists::pod)
                .sorted(Comparator.comparing(Endpoint::id))
                .toList();
    }

    private static String line(Endpoint pod) {
        return pod.address().host() + ' ' + pod.address().port() + ' ' + pod.weight() + ' ' + pod.zone();
    }

    private static Endpoint pod(String line) {
        String[] words = line.split(" ", 4);
        return new Endpoint(
                Endpoint.Kind.HOST,
                new HostPort(words[0], Integer.parseInt(words[1])),
                Integer.parseInt(words[2]),
                0,
                words[3]);
    }
}
