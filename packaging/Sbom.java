import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes a distribution's {@code sbom.cdx.json}: Maven's CycloneDX bill of materials, completed with what is inside the jars.
 * Writes nothing and fails if a jar, or native code or scripts in a jar, would be missing from it.
 *
 * <p>usage: java -cp 'DISTRIBUTION/lib/*' Sbom.java MAVEN-BOM DISTRIBUTION
 */
public final class Sbom {
    private static final String MANIFEST = "META-INF/MANIFEST.MF";
    private static final String LINUX = ".*\\.so";

    /**
     * What the jars with native code or scripts contain. A version is read from the jar wherever the jar has it as text. A constant
     * version requires the jar's version in the pattern, so that an update fails until somebody has looked again.
     */
    private static final List<Rule> RULES = List.of(
            new Rule("AmazonCorrettoCryptoProvider-.*",
                    read("aws-lc", "pkg:github/aws/aws-lc@v", ".*/version.properties", "AWS-LC v([0-9.]+)")),
            // Its native code is its own.
            new Rule("agrona-.*"),
            // The libraries have no version of libffi, and were built at different times.
            new Rule("jffi-.*-native", unversioned("libffi", "pkg:github/libffi/libffi")),
            new Rule("native-[0-9].*", read("lmdb", "pkg:github/lmdb/lmdb@LMDB_", LINUX, "LMDB ([0-9.]+): ")),
            new Rule("native-(linux|osx)-.*-1\\.24\\.0",
                    constant("brotli", "pkg:github/google/brotli@v", "1.2.1", "BrotliEncoderVersion() on linux-x86_64")),
            new Rule("netty-codec-native-quic-.*",
                    read("quiche", "pkg:github/cloudflare/quiche@", MANIFEST, "Quiche-Revision: (\\w+)"),
                    boringSsl(),
                    read("rust-std", "pkg:github/rust-lang/rust@", LINUX, "/rustc/([0-9a-f]{40})"),
                    Sbom::rustCrates,
                    jniUtil()),
            new Rule("netty-tcnative-boringssl-static-.*",
                    boringSsl(),
                    read("apr", "pkg:github/apache/apr@", MANIFEST, "Apr-Version: ([0-9.]+)"),
                    jniUtil()),
            // Otherwise Netty's own C code, which the jar's component stands for.
            new Rule("netty-transport-native-(epoll|io_uring)-.*", jniUtil()),
            // The library has no versions of the compressors, which Weir does not switch on.
            new Rule("rocksdbjni-.*",
                    unversioned("bzip2", "pkg:generic/bzip2"),
                    unversioned("lz4", "pkg:github/lz4/lz4"),
                    unversioned("snappy", "pkg:github/google/snappy"),
                    unversioned("zlib", "pkg:github/madler/zlib"),
                    unversioned("zstd", "pkg:github/facebook/zstd")),
            new Rule("zstd-jni-.*", read("zstd", "pkg:github/facebook/zstd@v", "win/amd64/.*", "(?<![\\d.])(1\\.\\d+\\.\\d+)\0")));

    /** The build leaves out the native libraries of other platforms, so this jar is not the published one. */
    private static final String TRIMMED = "rocksdbjni";

    private static final Pattern NATIVE_NAME = Pattern.compile(".*\\.(so(\\.[0-9]+)*|dll|dylib|jnilib|a|exe|wasm)");
    /** ELF and Mach-O, for programs without a suffix. */
    private static final List<String> NATIVE_STARTS = List.of("7f454c46", "cffaedfe", "cefaedfe");

    private static final Pattern CRATE = Pattern.compile("(?:index\\.crates\\.io-\\w+|/rust/deps)/([\\w-]+)-(\\d+\\.\\d+\\.\\d+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param version empty if there is no evidence of it */
    private record Part(String name, String version, String purl, String evidence) {}

    private interface Finder {
        List<Part> find(Jar jar) throws Incomplete;
    }

    /** @param jar a pattern for the file's name without {@code .jar} */
    private record Rule(String jar, List<Finder> finders) {
        Rule(String jar, Finder... finders) {
            this(jar, List.of(finders));
        }
    }

    /** @param entries all but classes, by name; one character for each byte */
    private record Jar(String name, Map<String, String> entries) {
        static Jar read(Path file) throws IOException {
            Map<String, String> entries = new TreeMap<>();
            try (ZipFile zip = new ZipFile(file.toFile())) {
                for (ZipEntry entry : zip.stream().toList()) {
                    if (!entry.isDirectory() && !entry.getName().endsWith(".class")) {
                        try (InputStream in = zip.getInputStream(entry)) {
                            entries.put(entry.getName(), new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
                        }
                    }
                }
            }
            return new Jar(file.getFileName().toString(), entries);
        }

        List<String> names(String pattern) {
            return entries.keySet().stream().filter(Pattern.compile(pattern).asMatchPredicate()).toList();
        }

        byte[] bytes(String entry) {
            return entries.get(entry).getBytes(StandardCharsets.ISO_8859_1);
        }

        boolean isNative(String entry) {
            byte[] content = bytes(entry);
            return NATIVE_NAME.matcher(entry).matches()
                    || NATIVE_STARTS.contains(HexFormat.of().formatHex(content, 0, Math.min(4, content.length)));
        }
    }

    private static final class Incomplete extends Exception {
        Incomplete(String message) {
            super(message);
        }
    }

    public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        ObjectNode bom = (ObjectNode) JSON.readTree(Path.of(args[0]).toFile());
        Path home = Path.of(args[1]);
        Map<String, ObjectNode> byHash = new HashMap<>();
        for (JsonNode component : bom.path("components")) {
            component.path("hashes").forEach(hash -> byHash.put(hash.path("content").asString(""), (ObjectNode) component));
        }
        ObjectNode node = (ObjectNode) bom.at("/metadata/component");
        String nodeJar = node.path("name").asString("") + "-" + node.path("version").asString("") + ".jar";
        List<String> problems = new ArrayList<>();
        for (Path file : jars(home)) {
            String hash = sha256(Files.readAllBytes(file));
            Jar jar = Jar.read(file);
            try {
                if (jar.name().equals(nodeJar)) {
                    setHash(node, hash);
                    complete(node, jar);
                } else if (jar.name().startsWith(TRIMMED + "-")) {
                    ObjectNode published = byHash.values().stream()
                            .filter(component -> component.path("name").asString("").equals(TRIMMED))
                            .findFirst()
                            .orElseThrow(() -> new Incomplete("no component in " + args[0] + " has its name"));
                    setHash(published, hash);
                    complete(published, jar);
                } else if (byHash.containsKey(hash)) {
                    complete(byHash.get(hash), jar);
                } else {
                    throw new Incomplete("no component in " + args[0] + " has its SHA-256");
                }
            } catch (Incomplete e) {
                problems.add("lib/" + jar.name() + ": " + e.getMessage());
            }
        }
        for (JsonNode component : bom.path("components")) {
            if (problems.isEmpty() && !component.has("evidence")) {
                problems.add(component.path("bom-ref").asString("") + ": is listed, but is not in lib/");
            }
        }
        if (!problems.isEmpty()) {
            System.err.println("weir: the bill of materials is not complete:\n" + String.join("\n", problems));
            System.exit(1);
        }
        Files.writeString(home.resolve("sbom.cdx.json"), bom.toPrettyString() + "\n");
    }

    private static List<Path> jars(Path home) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.sorted().toList();
        }
    }

    /** Adds the jar's location, the libraries within it, and a file component for each native library. */
    private static void complete(ObjectNode component, Jar jar) throws Incomplete, IOException, NoSuchAlgorithmException {
        component.putObject("evidence").putArray("occurrences").addObject().put("location", "lib/" + jar.name());
        List<String> natives = jar.entries().keySet().stream().filter(jar::isNative).toList();
        List<String> foreign = new ArrayList<>(natives);
        if (!jar.name().startsWith("weir-")) {
            foreign.addAll(jar.names(".*\\.[cm]?js"));
        }
        List<Part> parts = shaded(jar, component.path("name").asString(""));
        parts.addAll(npmPackages(jar));
        if (!foreign.isEmpty()) {
            Rule rule = RULES.stream()
                    .filter(each -> jar.name().matches(each.jar() + "\\.jar"))
                    .findFirst()
                    .orElseThrow(() -> new Incomplete(
                            "contains " + foreign.get(0) + " (expected a rule for this jar in packaging/Sbom.java)"));
            for (Finder finder : rule.finders()) {
                parts.addAll(finder.find(jar));
            }
        }
        ArrayNode inside = JSON.createArrayNode();
        String prefix = component.path("bom-ref").asString("") + "|";
        for (Part part : parts) {
            ObjectNode library = inside.addObject().put("type", "library").put("bom-ref", prefix + part.purl());
            library.put("name", part.name()).put("purl", part.purl());
            if (!part.version().isEmpty()) {
                library.put("version", part.version());
                library.putArray("properties").addObject().put("name", "weir:version-source").put("value", part.evidence());
            }
        }
        for (String entry : natives) {
            ObjectNode file = inside.addObject().put("type", "file").put("bom-ref", prefix + entry).put("name", entry);
            setHash(file, sha256(jar.bytes(entry)));
        }
        if (!inside.isEmpty()) {
            component.set("components", inside);
        }
    }

    /** Java libraries that were copied into the jar together with their Maven coordinates. */
    private static List<Part> shaded(Jar jar, String own) throws IOException {
        List<Part> parts = new ArrayList<>();
        for (String entry : jar.names("META-INF/maven/.*/pom\\.properties")) {
            Properties pom = new Properties();
            pom.load(new StringReader(jar.entries().get(entry)));
            String name = pom.getProperty("artifactId");
            String version = pom.getProperty("version");
            if (!own.equals(name)) {
                parts.add(new Part(name, version, "pkg:maven/" + pom.getProperty("groupId") + "/" + name + "@" + version, entry));
            }
        }
        return parts;
    }

    /** The crates whose source paths the compiler has left in the library. Others leave no trace. */
    private static List<Part> rustCrates(Jar jar) {
        Map<String, Part> crates = new TreeMap<>();
        for (String entry : jar.names(LINUX)) {
            for (Matcher crate = CRATE.matcher(jar.entries().get(entry)); crate.find(); ) {
                String purl = "pkg:cargo/" + crate.group(1) + "@" + crate.group(2);
                crates.put(purl, new Part(crate.group(1), crate.group(2), purl, entry));
            }
        }
        return List.copyOf(crates.values());
    }

    private static Finder boringSsl() {
        return read("boringssl", "pkg:github/google/boringssl@", MANIFEST, "BoringSSL-Revision: (\\w+)");
    }

    private static Finder jniUtil() {
        return unversioned("netty-jni-util", "pkg:maven/io.netty/netty-jni-util");
    }

    /** The build of the pages lists what it has bundled, as NAME@VERSION. */
    private static List<Part> npmPackages(Jar jar) {
        return jar.names(".*/vendor/packages\\.txt").stream()
                .flatMap(entry -> jar.entries().get(entry).lines().map(id -> new Part(
                        id.substring(0, id.lastIndexOf('@')),
                        id.substring(id.lastIndexOf('@') + 1),
                        "pkg:npm/" + id.replaceFirst("^@", "%40"),
                        entry)))
                .toList();
    }

    /** @param version a pattern whose group is the version, in an entry whose name matches {@code entries} */
    private static Finder read(String name, String purlPrefix, String entries, String version) {
        return jar -> {
            for (String entry : jar.names(entries)) {
                Matcher found = Pattern.compile(version).matcher(jar.entries().get(entry));
                if (found.find()) {
                    return List.of(new Part(name, found.group(1), purlPrefix + found.group(1), entry));
                }
            }
            throw new Incomplete("the version of " + name + " is not in " + entries + " (see its rule in packaging/Sbom.java)");
        };
    }

    private static Finder constant(String name, String purlPrefix, String version, String evidence) {
        return jar -> List.of(new Part(name, version, purlPrefix + version, evidence));
    }

    private static Finder unversioned(String name, String purl) {
        return jar -> List.of(new Part(name, "", purl, ""));
    }

    private static void setHash(ObjectNode component, String sha256) {
        component.putArray("hashes").addObject().put("alg", "SHA-256").put("content", sha256);
    }

    private static String sha256(byte[] content) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    }
}
