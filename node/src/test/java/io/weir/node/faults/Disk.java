package io.weir.node.faults;

import io.weir.node.testkit.Namespaces;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The small disk of one host. It is mounted in the mount namespace of the run, and ends with it. */
final class Disk {
    private static final String SIZE = "128M";

    private final Path folder;
    private final boolean ext4;

    /** @param ext4 on a loop device, which needs root. Otherwise it is a tmpfs, where each write is synced at once */
    Disk(Path folder, boolean ext4) {
        this.folder = folder;
        this.ext4 = ext4;
        shell("mkdir -p \"$disk\"");
        format();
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

    private void format() {
        shell(
                ext4
                        ? "rm -f \"$disk.img\"; truncate -s " + SIZE
                                + " \"$disk.img\"; mkfs.ext4 -q -m 0 \"$disk.img\";"
                                + " mount -o loop \"$disk.img\" \"$disk\""
                        : "mount -t tmpfs -o size=" + SIZE + " disk \"$disk\"");
    }

    Path folder() {
        return folder;
    }

    /** The rest that {@code fallocate} leaves is written. */
    void fill() {
        shell("cd \"$disk\"; fallocate -l $(($(stat -f -c '%a * %S' .) - 262144)) filler || true;"
                + " cat /dev/zero >>filler || true; sync filler; cat /dev/zero >>filler || true; sync filler");
    }

    /** Freed blocks are usable once the journal has them. */
    void free() {
        shell("rm -f \"$disk/filler\"; sync \"$disk\"");
    }

    /** Stops the file system without writing its journal or its cache, as a power failure does. No process may use it. */
    void dropUnsynced() {
        if (ext4) {
            shell("xfs_io -x -c shutdown \"$disk\"; umount \"$disk\"; mount -o loop \"$disk.img\" \"$disk\"");
        }
    }

    /** No process may use it. */
    void erase() {
        shell("umount \"$disk\"");
        format();
    }

    /** The open loop device keeps the content until the namespace ends. */
    void unlink() {
        shell("rm -f \"$disk.img\"");
    }

    private void shell(String script) {
        Namespaces.shell(List.of("env", "disk=" + folder), script);
    }
}
