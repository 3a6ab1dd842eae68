package io.weir.node.admin;

import io.weir.node.admin.BundleService.Uploader;
import io.weir.protocol.hash.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Contents in memory, which are never deleted. */
public final class FakeBundles implements BundleService {
    private final Map<String, byte[]> contents = new ConcurrentHashMap<>();
    private final Set<List<Object>> uploads = ConcurrentHashMap.newKeySet();

    @Override
    public CompletionStage<?> catchUp() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public OptionalInt size(String sha256, Uploader asker) {
        return read(sha256).filter(_ -> !asker.isTeam() || uploads.contains(List.of(sha256, asker))).stream()
                .mapToInt(content -> content.length)
                .findFirst();
    }

    @Override
    public void store(byte[] content, Uploader uploader) {
        contents.put(Sha256.hex(content), content);
        uploads.add(List.of(Sha256.hex(content), uploader));
    }

    @Override
    public Optional<byte[]> read(String sha256) {
        return Optional.ofNullable(contents.get(sha256));
    }

    @Override
    public long evictedUpTo() {
        return 0;
    }

    @Override
    public void prepare(String stored) {}
}
