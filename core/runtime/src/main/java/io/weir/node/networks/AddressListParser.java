package io.weir.node.networks;

import io.weir.config.size.HeapGuard;
import io.weir.node.state.decide.AddressSet;
import io.weir.policy.api.StagingException;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.text.SavedText;
import io.weir.protocol.text.StoredText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads a list of networks line by line, in the formats of docs/reference/policies/address.md. One for each list. */
final class AddressListParser {
    /** Of a download, and of a text after decompression. */
    static final int MAX_BYTES = 128 << 20;

    private static final int MAX_NETWORKS = 4_000_000;

    /** The rest of a line is ignored. */
    private static final int MAX_LINE = 1024;

    private static final String EMPTY = "# empty";
    private static final Pattern TOR_OR_JSON = Pattern.compile("ExitAddress (\\S+) .*|\\{.*\"cidr\": ?\"([^\"]+)\".*}");
    /** A second column. Its number is ignored. */
    private static final Pattern SCORE = Pattern.compile("[ \\t]+\\d{1,9}$");

    private static final Pattern SYSTEM = Pattern.compile("(?i)(?:AS|asn:)\\d+\\b.*|\\{\"asn\":.*");
    private static final Pattern NO_ENTRY =
            Pattern.compile("(?:ExitNode|Published|LastStatus) .*|\\{\"type\": ?\"metadata\".*");

    /** What a cut leaves of a prefix length: {@code /24} becomes {@code /2}, a quarter of all addresses. */
    private static final Pattern CUT_PREFIX = Pattern.compile("[\\d.]+/[1-3]|[\\p{XDigit}:]+/(?:[1-9]|1[0-2])");

    private final String name;
    private final boolean quotes;
    private final boolean isBundled;
    private final AddressSet.Builder networks = new AddressSet.Builder();
    private int number;
    private boolean mayBeEmpty;

    /** @param quotes whether errors show the line. An error page of a server may repeat the key of its URL */
    AddressListParser(String name, boolean quotes) {
        this.name = name;
        this.quotes = quotes;
        isBundled = name.startsWith(Bundle.SCHEME);
    }

    /** @throws StagingException if it is no valid list */
    AddressSet read(Path file) throws IOException {
        try (InputStream raw = new BufferedInputStream(Files.newInputStream(file));
                InputStream plain = isGzip(peek(raw)) ? new BufferedInputStream(new GZIPInputStream(raw)) : raw) {
            readLines(new InputStreamReader(
                    plain, isBundled ? StoredText.charset(peek(plain)) : SavedText.charset(peek(plain))));
        } catch (EOFException | ZipException _) {
            throw new StagingException(name + ": its gzip data is truncated or damaged");
        } catch (HeapGuard.HeapFullException e) {
            throw new StagingException(name + ": " + e.reason());
        }
        if (networks.size() == 0 && !mayBeEmpty) {
            throw new BlankException(name);
        }
        return networks.build();
    }

    /** The list has no networks, and does not say that this is meant. Its writer may have failed, or removed the last network. */
    static final class BlankException extends IOException {
        private static final long serialVersionUID = 1L;

        BlankException(String name) {
            super(name + ": has no networks (expected at least one, or the line \"" + EMPTY + "\")");
        }
    }

    private static byte[] peek(InputStream in) throws IOException {
        in.mark(2);
        byte[] start = in.readNBytes(2);
        in.reset();
        return start;
    }

    static boolean isGzip(byte[] start) {
        return start.length == 2 && start[0] == 0x1f && start[1] == (byte) 0x8b;
    }

    /** A {@code BufferedReader} would keep a line of any length. */
    private void readLines(Reader in) throws IOException {
        HeapGuard heap = HeapGuard.start();
        char[] buffer = new char[16 * 1024];
        char[] line = new char[MAX_LINE];
        int length = 0;
        long total = 0;
        char previous = 0;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            heap.check();
            total += count;
            if (total > MAX_BYTES) {
                throw new StagingException(name + ": has more than " + MAX_BYTES + " bytes");
            }
            for (int i = 0; i < count; i++) {
                char next = buffer[i];
                if (next == '\r' || (next == '\n' && previous != '\r')) {
                    take(new String(line, 0, length).strip());
                    length = 0;
                } else if (next != '\n' && length < MAX_LINE) {
                    // A stored list may have the no-break space of Windows-1252.
                    boolean isBlank = next == '\u00a0' || next == '\ufeff' || next == '\ufffd' && isBundled;
                    line[length++] = isBlank ? ' ' : next;
                }
                previous = next;
            }
        }
        String last = new String(line, 0, length).strip();
        take(last);
        if (!mayBeEmpty && CUT_PREFIX.matcher(last).matches()) {
            throw new StagingException(
                    name + ":" + number + ": seems to be cut within a prefix length (expected a line break after it)");
        }
    }

    private void take(String line) {
        number++;
        mayBeEmpty |= line.equals(EMPTY);
        String entry = before('#', before(';', line));
        if (entry.isEmpty()) {
            return;
        }
        Optional<AddressSet.IpNetwork> network = AddressSet.IpNetwork.parse(entry)
                .or(() -> embedded(line))
                .or(() -> AddressSet.IpNetwork.parse(SCORE.matcher(entry).replaceFirst("")));
        if (network.isPresent()) {
            networks.add(network.get());
            if (networks.size() > MAX_NETWORKS) {
                throw new StagingException(name + ": has more than " + MAX_NETWORKS + " networks");
            }
        } else if (entry.contains("\0")
                || entry.contains("\ufffd") && !NO_ENTRY.matcher(line).matches()) {
            throw new StagingException(name + ": " + new SavedText.NotTextException(number).getMessage());
        } else if (SYSTEM.matcher(line).matches()) {
            throw new StagingException(name + ":" + number
                    + ": names an autonomous system (expected a network; write systems as asn:NUMBER in the policy)");
        } else if (!NO_ENTRY.matcher(line).matches()) {
            String shown = entry.length() > 50 ? entry.substring(0, 50) + "..." : entry;
            String what = entry.startsWith("<")
                    ? "HTML"
                    : quotes ? "\"" + shown.replaceAll("\\p{Cc}", "?") + "\"" : "the line";
            throw new StagingException(name + ":" + number + ": " + what + " is not an address or network");
        }
    }

    private static String before(char comment, String line) {
        int start = line.indexOf(comment);
        return start < 0 ? line : line.substring(0, start).strip();
    }

    private static Optional<AddressSet.IpNetwork> embedded(String line) {
        Matcher found = TOR_OR_JSON.matcher(line);
        return found.matches()
                ? AddressSet.IpNetwork.parse(
                        found.group(found.group(1) == null ? 2 : 1).replace("\\/", "/"))
                : Optional.empty();
    }
}
