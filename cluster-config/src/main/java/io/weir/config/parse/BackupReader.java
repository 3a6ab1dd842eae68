package io.weir.config.parse;

import io.weir.config.model.BackupSchedule;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code backups}. */
final class BackupReader {
    private static final int MAX_SCHEDULES = 10;
    private static final int MAX_KEPT = 10_000;
    private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);
    private static final Pattern FOLDER = Pattern.compile("/\\P{Cntrl}*");
    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final Pattern PREFIX = Pattern.compile("\\w[\\w.-]*(/\\w[\\w.-]*)*/?");
    private static final Pattern REGION = Pattern.compile("[a-z0-9-]{1,64}");
    private static final SecretRef NOTHING = new SecretRef(SecretRef.Kind.ENV, "NOTHING");

    private BackupReader() {}

    static List<BackupSchedule> readAll(List<MappingReader> roots) {
        List<BackupSchedule> all = new ArrayList<>();
        for (MappingReader root : roots) {
            all.addAll(root.items("backups", "mappings", (item, path) -> read(root.item(item, path, "a mapping"))));
            if (all.size() > MAX_SCHEDULES && root.has("backups")) {
                root.mistake("backups", "has " + all.size() + " schedules", "at most " + MAX_SCHEDULES);
            }
        }
        return all;
    }

    private static BackupSchedule read(MappingReader fields) {
        BackupSchedule schedule = new BackupSchedule(
                fields.reading().names().declare(NameRegistry.Kind.BACKUP, fields),
                fields.duration("every", Duration.ofDays(1), MIN_INTERVAL),
                fields.duration("offset", Duration.ZERO, Duration.ZERO),
                fields.integer("keep", 7, 1, MAX_KEPT),
                secret(fields, "passphrase"),
                target(fields));
        if (schedule.offset().compareTo(schedule.every()) >= 0) {
            fields.mistake("offset", "is not shorter than every", "a time within the interval");
        }
        fields.end();
        return schedule;
    }

    private static BackupSchedule.Target target(MappingReader fields) {
        Optional<BackupSchedule.Target> folder = fields.value(
                        "folder", text -> ValueParsers.matching(FOLDER, text), "an absolute path")
                .map(BackupSchedule.Folder::new);
        Optional<BackupSchedule.Target> s3 =
                fields.child("s3", "a mapping with bucket").map(BackupReader::s3);
        if (fields.has("folder") && fields.has("s3")) {
            fields.mistake("s3", "cannot be combined with folder", "one schedule for each");
        } else if (!fields.has("folder") && !fields.has("s3")) {
            fields.missing("folder", "an absolute path, or s3");
        }
        return folder.or(() -> s3).orElse(new BackupSchedule.Folder("/"));
    }

    private static BackupSchedule.S3 s3(MappingReader fields) {
        BackupSchedule.S3 s3 = new BackupSchedule.S3(
                fields.required("bucket", text -> ValueParsers.matching(BUCKET, text), "the name of a bucket", ""),
                fields.value(
                                "prefix",
                                text -> ValueParsers.matching(PREFIX, text),
                                "a path of letters, digits and ._-, e.g. weir/prod")
                        .map(prefix -> prefix.endsWith("/") ? prefix : prefix + "/")
                        .orElse(""),
                fields.required("region", text -> ValueParsers.matching(REGION, text), "a region, e.g. us-east-1", ""),
                fields.value(
                        "endpoint",
                        text -> ServerUrls.any(text)
                                .filter(url -> url.getRawQuery() == null
                                        && url.getRawPath().length() <= 1),
                        "an http or https URL, without user, path or query"),
                secret(fields, "access-key-id"),
                secret(fields, "secret-access-key"),
                fields.value("session-token", ValueParsers::secretRef, ValueParsers.SECRET),
                fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET));
        fields.end();
        return s3;
    }

    private static SecretRef secret(MappingReader fields, String field) {
        return fields.required(field, ValueParsers::secretRef, ValueParsers.SECRET, NOTHING);
    }
}
