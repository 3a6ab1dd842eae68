package io.weir.config.model;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Backups that the cluster writes by itself.
 *
 * @param offset from the multiples of {@code every} since midnight UTC of 1970-01-01
 * @param keep the number of files that stay
 */
public record BackupSchedule(
        String name, Duration every, Duration offset, int keep, SecretRef passphrase, Target target) {
    public sealed interface Target {
        /** Where the file with this name is, for people. */
        String place(String file);
    }

    /** @param path absolute, on the node that writes */
    public record Folder(String path) implements Target {
        @Override
        public String place(String file) {
            return path + (path.endsWith("/") ? "" : "/") + file;
        }
    }

    /**
     * @param prefix of the keys; empty, or with a slash at its end
     * @param endpoint empty for AWS
     * @param trust the only trusted CAs; empty for the system's
     */
    public record S3(
            String bucket,
            String prefix,
            String region,
            Optional<URI> endpoint,
            SecretRef accessKeyId,
            SecretRef secretAccessKey,
            Optional<SecretRef> sessionToken,
            Optional<SecretRef> trust)
            implements Target {
        @Override
        public String place(String file) {
            return "s3://" + bucket + "/" + prefix + file;
        }
    }
}
