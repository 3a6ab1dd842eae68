package io.weir.node.files;

import io.weir.config.model.ContentCoding;
import io.weir.config.model.FileTypes;
import io.weir.config.model.StaticFiles;
import io.weir.node.compression.CompressFilter;
import io.weir.node.files.decide.FileHead;
import io.weir.node.files.decide.FilePaths;
import io.weir.node.state.UnservedFiles;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses and reads the file for a path, with the settings of one route. Blocks. */
final class Site {
    private static final Logger LOG = LoggerFactory.getLogger(Site.class);
    private static final int MAX_IN_MEMORY = 256 * 1024;
    private static final int MAX_LOOKUPS = 5;
    private static final int MAX_COMPRESSED = 4 * 1024 * 1024;
    private static final Map<ContentCoding, String> SIBLINGS =
            Map.of(ContentCoding.BROTLI, ".br", ContentCoding.ZSTD, ".zst", ContentCoding.GZIP, ".gz");
    /** A sibling that is older by more than this belongs to an earlier version. A copy writes files in any order. */
    private static final long SIBLING_SLACK_MILLIS = 10_000;

    private static final Problem UNREADABLE = Problem.of(403, "file-unreadable", "The file cannot be read");
    private static final Problem NO_INDEX =
            Problem.of(403, "no-file", "No such file").withDetail("The folder has no index.");
    private static final Problem FAILED = Problem.of(500, "file-failed", "Reading the file has failed");

    private final Path root;
    private final UnservedFiles unserved;
    private final InstantSource clock;
    private final StaticFiles settings;
    private final @Nullable CompressFilter compress;

    /** @param name of the file as it was asked for, which may be a link */
    private record Choice(List<String> name, RootFolder.Entry file, String cacheControl) {}

    Site(
            Path root,
            UnservedFiles unserved,
            StaticFiles settings,
            @Nullable CompressFilter compress,
            InstantSource clock) {
        this.clock = clock;
        this.root = root;
        this.unserved = unserved;
        this.settings = settings;
        this.compress = compress;
    }

    /** In the order of preference. */
    List<ContentCoding> codings() {
        Stream<ContentCoding> ofSiblings = settings.precompressed()
                ? Stream.of(ContentCoding.values()).filter(SIBLINGS::containsKey)
                : Stream.empty();
        return Stream.concat(compress == null ? Stream.empty() : compress.codings().stream(), ofSiblings)
                .distinct()
                .toList();
    }

    /** The caller must release the content or close the file of the result. */
    Found find(FileCache.Key key) {
        long nowNanos = System.nanoTime();
        Found found;
        try {
            found = lookUpSteadily(key);
        } catch (NoSuchFileException _) {
            found = Found.NoFile.MISSING;
        } catch (AccessDeniedException _) {
            found = new Found.Failed(UNREADABLE);
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} below {} cannot be read: {}", key.path(), root, e.toString());
            found = new Found.Failed(FAILED);
        }
        if (found == Found.NoFile.MISSING && !Files.isDirectory(root)) {
            found = Found.NoFile.NO_ROOT;
        }
        FileCache.put(key, found, nowNanos);
        return found;
    }

    /** Begins again if a deployment replaces the file meanwhile. */
    private Found lookUpSteadily(FileCache.Key key) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return lookUp(key);
            } catch (RootFolder.ReplacedException e) {
                if (attempt == MAX_LOOKUPS) {
                    throw e;
                }
            }
        }
    }

    private Found lookUp(FileCache.Key key) throws IOException {
        Optional<List<String>> segments = FilePaths.segments(key.path());
        RootFolder folder = new RootFolder(root, unserved);
        boolean isFolder = key.path().endsWith("/");
        Choice choice = null;
        if (segments.isPresent()) {
            List<String> name = segments.get();
            choice = first(folder, isFolder ? indexes(name) : spellings(name), settings.cacheControl());
            if (choice == null && !isFolder && key.slash() == FileCache.Slash.PRESENT) {
                isFolder = true;
                choice = first(folder, indexes(name), settings.cacheControl());
            }
            if (choice != null && isFolder && key.slash() == FileCache.Slash.MISSING) {
                return Found.NoFile.FOLDER;
            }
            if (choice == null && !isFolder && first(folder, indexes(name), "") != null) {
                return Found.NoFile.FOLDER;
            }
            RootFolder.Entry other = choice == null && settings.forbidFolders() ? folder.find(name) : null;
            if (other != null && other.attributes().isDirectory()) {
                return isFolder ? new Found.Failed(NO_INDEX) : Found.NoFile.FOLDER;
            }
        }
        if (choice == null && settings.fallbackFile().isPresent()) {
            // A file may appear under this path with the next deployment.
            choice = first(
                    folder,
                    List.of(List.of(settings.fallbackFile().get().substring(1).split("/"))),
                    "no-cache");
        }
        return choice == null ? Found.NoFile.MISSING : encode(folder, choice, key);
    }

    private List<List<String>> indexes(List<String> folder) {
        return settings.index().stream()
                .map(name -> Stream.concat(folder.stream(), Stream.of(name)).toList())
                .toList();
    }

    private List<List<String>> spellings(List<String> name) {
        return name.isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(""), settings.suffixes().stream())
                        .map(suffix -> with(name, suffix))
                        .toList();
    }

    private static List<String> with(List<String> name, String suffix) {
        List<String> longer = new ArrayList<>(name);
        longer.set(name.size() - 1, name.getLast() + suffix);
        return longer;
    }

    private static @Nullable Choice first(RootFolder folder, List<List<String>> names, String cacheControl)
            throws IOException {
        for (List<String> name : names) {
            RootFolder.Entry file = folder.file(name);
            if (file != null) {
                return new Choice(name, file, cacheControl);
            }
        }
        return null;
    }

    /** Prefers a sibling, then compression, then the file as it is. */
    private Found encode(RootFolder folder, Choice choice, FileCache.Key key) throws IOException {
        String type = FileTypes.of(choice.name.getLast(), settings.types());
        for (ContentCoding coding : settings.precompressed() ? key.codings() : List.<ContentCoding>of()) {
            RootFolder.Entry sibling = folder.file(with(choice.name, SIBLINGS.getOrDefault(coding, "")));
            if (sibling != null && sibling.modifiedMillis() >= choice.file.modifiedMillis() - SIBLING_SLACK_MILLIS) {
                FileHead.Description coded = new FileHead.Description(
                        type,
                        coding.token(),
                        true,
                        choice.cacheControl,
                        otherPaths(key, choice.name, with(choice.name, SIBLINGS.getOrDefault(coding, ""))));
                return read(folder, sibling, coded, key);
            }
        }
        long size = choice.file.attributes().size();
        boolean compressible = compress != null && size <= MAX_COMPRESSED && compress.compresses(type, size);
        if (compress != null && compressible) {
            for (ContentCoding coding : key.codings()) {
                FileHead.Description coded = new FileHead.Description(
                        type, coding.token(), true, choice.cacheControl, otherPaths(key, choice.name, choice.name));
                Found compressed = compress.codings().contains(coding)
                        ? inMemory(folder, choice.file, coded, key, compress.compressing(coding))
                        : null;
                if (compressed != null) {
                    return compressed;
                }
            }
        }
        boolean varies = compressible || settings.precompressed();
        return read(
                folder,
                choice.file,
                new FileHead.Description(
                        type, "", varies, choice.cacheControl, otherPaths(key, choice.name, choice.name)),
                key);
    }

    /** @param sent the file itself, or its sibling */
    private List<String> otherPaths(FileCache.Key key, List<String> name, List<String> sent) {
        String own = pathOf(name);
        String plain = SIBLINGS.values().stream()
                .filter(suffix -> settings.precompressed() && own.endsWith(suffix))
                .map(suffix -> own.substring(0, own.length() - suffix.length()))
                .findFirst()
                .orElse(own);
        int last = plain.lastIndexOf('/') + 1;
        List<String> paths = new ArrayList<>(List.of(own, plain, pathOf(sent)));
        if (settings.index().contains(plain.substring(last))) {
            paths.add(plain.substring(0, last));
        }
        settings.suffixes().stream()
                .filter(plain::endsWith)
                .forEach(suffix -> paths.add(plain.substring(0, plain.length() - suffix.length())));
        return paths.stream()
                .distinct()
                .filter(path -> !path.equals(key.path()))
                .toList();
    }

    private static String pathOf(List<String> name) {
        StringBuilder path = new StringBuilder();
        for (String segment : name) {
            path.append('/');
            for (byte one : segment.getBytes(StandardCharsets.UTF_8)) {
                path.append(Octets.isPath(one) && one != '%' ? String.valueOf((char) one) : "%%%02X".formatted(one));
            }
        }
        return path.toString();
    }

    private Found read(RootFolder folder, RootFolder.Entry file, FileHead.Description description, FileCache.Key key)
            throws IOException {
        Found small = file.attributes().size() <= MAX_IN_MEMORY
                ? inMemory(folder, file, description, key, UnaryOperator.identity())
                : null;
        if (small != null) {
            return small;
        }
        String digest = FileDigests.of(folder, file);
        OpenFile open = new OpenFile(folder, file);
        return new Found.Open(head(description, open.size(), digest, file), open);
    }

    /** Reuses the content of an unchanged file. Null if there is no memory for it. */
    private @Nullable Found inMemory(
            RootFolder folder,
            RootFolder.Entry file,
            FileHead.Description description,
            FileCache.Key key,
            UnaryOperator<byte[]> coder)
            throws IOException {
        String version = file.version() + " " + description.coding();
        FileCache.Entry known = FileCache.get(key);
        FileCache.Content content;
        String digest;
        if (known != null
                && known.found() instanceof Found.InMemory same
                && same.version().equals(version)
                && same.content().retain()) {
            content = same.content();
            digest = same.digest();
        } else if (FileCache.hasRoom()) {
            try (InputStream in = Channels.newInputStream(folder.open(file))) {
                byte[] bytes = coder.apply(in.readNBytes(MAX_COMPRESSED));
                digest = FileDigests.of(bytes);
                content = new FileCache.Content(bytes);
            }
        } else {
            return null;
        }
        return new Found.InMemory(head(description, content.length(), digest, file), content, version, digest);
    }

    private FileHead head(FileHead.Description description, long length, String digest, RootFolder.Entry file) {
        return new FileHead(description, length, digest, file.modifiedMillis(), clock.millis() / 1000);
    }
}
