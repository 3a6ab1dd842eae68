package io.weir.node.faults;

import io.weir.node.support.Folders;
import io.weir.node.testkit.Damage;
import io.weir.node.testkit.Namespaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** The disk of one host. A real one is small, is mounted in the mount namespace of the run, and ends with it. */
final class Disk {
    private static final String SIZE = "128M";

    enum Type {
        /** On a loop device, which needs root. */
        EXT4,
        /** Each write is synced at once. */
        TMPFS,
        /** An ordinary folder, which needs no privileges and cannot be filled. */
        FOLDER
    }

    private final Path folder;
    private final Type type;

    /** Call {@link #format} before the first use of a real one. */
    Disk(Path folder, Type type) {
        this.folder = folder;
        this.type = type;
    }

    /** Why this machine has no disks that {@link #dropUnsynced} works on. */
    static Optional<String> obstacleToExt4(Path scratch) {
        return Namespaces.failure(List.of(
                "unshare",
                "--mount",
                "--net",
                "sh",
                "-ec",
                "cd \"$0\"; trap 'rm -f probe.img' EXIT; truncate -s 8M probe.img; mkfs.ext4 -q probe.img; mkdir -p probe;"
                        + " mount -o loop probe.img probe; xfs_io -x -c shutdown probe",
                scratch.toString()));
    }

    void format() {
        shell("mkdir -p \"$disk\"");
        shell(
                type == Type.EXT4
                        ? "rm -f \"$disk.img\"; truncate -s " + SIZE
                                + " \"$disk.img\"; mkfs.ext4 -q -m 0 \"$disk.img\";"
                                + " mount -o loop \"$disk.img\" \"$disk\""
                        : "mount -t tmpfs -o size=" + SIZE + " disk \"$disk\"");
    }

    Path folder() {
        return folder;
    }

    /** The rest that {@code fallocate} leaves is written block by block, because a larger write fails while some blocks are still free. */
    void fill() {
        if (type == Type.FOLDER) {
            throw new UnsupportedOperationException("only a disk of its own can be filled");
        }
        shell("cd \"$disk\"; fallocate -l $(($(stat -f -c '%a * %S' .) - 262144)) filler || true;"
                + " for pass in 1 2; do dd if=/dev/zero bs=1024 >>filler || true; sync filler; done");
    }

    /** Freed blocks are usable once the journal has them. */
    void free() {
        shell("rm -f \"$disk/filler\"; sync \"$disk\"");
    }

    /** Stops the file system without writing its journal or its cache, as a power failure does. No process may use it. */
    void dropUnsynced() {
        if (type == Type.EXT4) {
            shell("xfs_io -x -c shutdown \"$disk\"; umount \"$disk\"; mount -o loop \"$disk.img\" \"$disk\"");
        }
    }

    /** No process may use it. */
    void erase() {
        if (type == Type.FOLDER) {
            try {
                Folders.delete(folder);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        } else {
            shell("umount \"$disk\"");
            format();
        }
    }

    /**
     * Damages up to three files, most of them of the log, and returns what it did. No process may use the disk.
     */
    List<String> damage(Random random) {
        List<String> done = new ArrayList<>();
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            String wanted = List.of("log/entries", "log-synced", "tables/.*", "tables/.*\\.sst", ".*", ".*")
                    .get(random.nextInt(6));
            Damage damage = List.of(Damage.values()).get(random.nextInt(Damage.values().length));
            double where = random.nextInt(3) == 0 ? 1 : random.nextDouble();
            int choice = random.nextInt(1 << 20);
            List<Path> files = files(".*/" + wanted);
            if (!files.isEmpty()) {
                done.add(inflict(damage, files.get(choice % files.size()), where));
            }
        }
        return done;
    }

    String damageLog() {
        return inflict(Damage.ZEROED_BLOCK, folder.resolve("data/log/entries"), 1);
    }

    /** @param where from 0 for its first byte to 1 for its last */
    private String inflict(Damage damage, Path file, double where) {
        try {
            int at = (int) (where * (Files.size(file) - 1));
            damage.inflict(file, at);
            if (type != Type.FOLDER) {
                shell("sync -f \"$disk\"");
            }
            return damage + " at " + at + " of " + folder.relativize(file);
        } catch (IOException e) {
            return damage + " of " + folder.relativize(file) + " failed: " + e.getMessage(); // the disk may be full
        }
    }

    /** Without what the node has set aside. */
    private List<Path> files(String pattern) {
        try (Stream<Path> all = Files.walk(folder.resolve("data"))) {
            return all.filter(file -> file.toString().matches(pattern)
                            && !file.toString().contains("/damaged/")
                            && file.toFile().isFile()
                            && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The open loop device keeps the content until the namespace ends. */
    void unlink() {
        shell("rm -f \"$disk.img\"");
    }

    private void shell(String script) {
        Namespaces.shell(List.of("env", "disk=" + folder), script);
    }
}
