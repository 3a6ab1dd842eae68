package io.weir.policy.cache.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SlabAllocatorTest {
    private record Taken(int bytes, byte filling) {}

    private static void fill(SlabAllocator slabs, long address, Taken taken) {
        for (int i = 0; i < taken.bytes; i++) {
            slabs.slab(address).put(SlabAllocator.at(address) + i, taken.filling);
        }
    }

    private static void check(SlabAllocator slabs, long address, Taken taken, String seed) {
        for (int i = 0; i < taken.bytes; i++) {
            assertEquals(taken.filling, slabs.slab(address).get(SlabAllocator.at(address) + i), seed);
        }
    }

    private static int size(Random random, SlabAllocator slabs) {
        int max = random.nextInt(10) == 0 ? slabs.largestBlock() : 600;
        return 1 + random.nextInt(max);
    }

    /** Blocks that are taken never share a byte, whatever was taken and given back before. */
    @Test
    void blocksKeepWhatIsWrittenToThem() {
        long seed = Seeds.orReplayed(1);
        Random random = new Random(seed);
        SlabAllocator slabs = new SlabAllocator(1 << 20);
        Map<Long, Taken> model = new HashMap<>();
        List<Long> addresses = new ArrayList<>();
        int refused = 0;
        for (int step = 0; step < 20_000; step++) {
            boolean takes = addresses.isEmpty() || random.nextInt(100) < (step / 2000 % 2 == 0 ? 60 : 40);
            if (takes) {
                Taken taken = new Taken(size(random, slabs), (byte) step);
                long address = slabs.allocate(taken.bytes);
                if (address == SlabAllocator.NONE) {
                    refused++;
                    continue;
                }
                fill(slabs, address, taken);
                assertEquals(null, model.put(address, taken), "seed " + seed);
                addresses.add(address);
            } else {
                int place = random.nextInt(addresses.size());
                long address = addresses.get(place);
                addresses.set(place, addresses.getLast());
                addresses.removeLast();
                check(slabs, address, Objects.requireNonNull(model.remove(address)), "seed " + seed);
                slabs.release(address);
            }
        }
        assertTrue(slabs.held() <= 1 << 20);
        for (long address : addresses) {
            check(slabs, address, Objects.requireNonNull(model.remove(address)), "seed " + seed);
            slabs.release(address);
        }
        assertTrue(refused > 0, "it was full at times; seed " + seed);
        assertEquals(0, slabs.used());
        assertNotEquals(
                SlabAllocator.NONE, slabs.allocate(slabs.largestBlock()), "all has become one again; seed " + seed);
    }

    @Test
    void slabsThatNobodyNeedsGoBackButForOne() {
        SlabAllocator slabs = new SlabAllocator(64 << 20);
        List<Long> addresses = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            addresses.add(slabs.allocate(200_000));
        }
        assertTrue(slabs.held() >= 20_000_000);
        addresses.forEach(slabs::release);
        assertEquals(SlabAllocator.MAX_SLAB, slabs.held());
        assertTrue(slabs.close());
        assertEquals(SlabAllocator.NONE, slabs.allocate(10), "closed");
    }

    @Test
    void thereIsNoMoreThanWasSaid() {
        SlabAllocator slabs = new SlabAllocator(1 << 20);
        int count = 0;
        while (slabs.allocate(1000) != SlabAllocator.NONE) {
            count++;
        }
        assertTrue(count * 1008L <= 1 << 20);
        assertTrue(count * 1008L > (1 << 20) * 9 / 10, "most of it is of use: " + count);
    }

    @Test
    void nothingIsGivenBackTwice() {
        SlabAllocator slabs = new SlabAllocator(1 << 20);
        long address = slabs.allocate(100);
        slabs.allocate(100);
        slabs.release(address);
        assertThrows(IllegalStateException.class, () -> slabs.release(address));
    }

    @Test
    void aBlockOfTheSameSizeIsFoundAgain() {
        SlabAllocator slabs = new SlabAllocator(64 << 20);
        List<Long> addresses = new ArrayList<>();
        for (long address = slabs.allocate(65536); address != SlabAllocator.NONE; address = slabs.allocate(65536)) {
            addresses.add(address);
        }
        for (int i = 0; i < addresses.size(); i += 2) {
            slabs.release(addresses.get(i));
        }
        for (int i = 0; i < addresses.size(); i += 2) {
            assertNotEquals(SlabAllocator.NONE, slabs.allocate(65536), "block " + i);
        }
    }
}
