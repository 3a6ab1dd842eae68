package io.weir.node.sessions;

import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionTable;
import io.weir.node.sessions.decide.SessionTables;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's tables over a restart. Keys may be credentials, so it has only their ids. It is read and written as a stream. Blocks. */
final class SessionTablesFile {
    private static final Logger LOG = LoggerFactory.getLogger(SessionTablesFile.class);

    /** "WEIRSES1". Then come the time, the tables with their entries, and the CRC-32C of all that. */
    private static final long FORMAT = 0x5745495253455331L;

    private static final int END = 0;
    private static final int TABLE = 1;
    private static final int ENDPOINT = 2;

    /** Or-ed with the flags. */
    private static final int ENTRY = 8;

    private static final int CHOSEN = 1;
    private static final int REPLACES = 2;
    private static final int REUSED = 4;

    private final Path file;

    SessionTablesFile(Path file) {
        this.file = file;
    }

    /** A damaged file is set aside, so its clients start new sessions unless other nodes have them. */
    void load(SessionTables tables, long nowMillis) {
        try {
            read(0, (_, _) -> {});
            long now = System.nanoTime();
            read(nowMillis, (entry, idleMillis) -> tables.load(entry, idleMillis, now));
        } catch (NoSuchFileException _) {
            // It has never had a session.
        } catch (DamagedException e) {
            Quarantine.beside(file)
                    .setAside(
                            file, e.getMessage() + "; sticky sessions that no other node has may get other endpoints");
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be read ({}): sticky sessions that no other node has may get other endpoints",
                    file,
                    e.toString());
        }
    }

    /** Returns whether the file is intact. */
    synchronized boolean verify(FileCheck check) throws IOException {
        return check.read(file, () -> read(0, (_, _) -> {}));
    }

    /** @param each gets the idle time of the entry's table. Damage shows only at the end */
    private void read(long nowMillis, ObjLongConsumer<Assignment> each) throws IOException {
        try (InputStream bytes = new BufferedInputStream(Files.newInputStream(file))) {
            CheckedInputStream checked = new CheckedInputStream(bytes, new CRC32C());
            DataInputStream in = new DataInputStream(checked);
            boolean isKnown = in.readLong() == FORMAT;
            long since = Math.max(0, nowMillis - in.readLong());
            List<String> endpoints = new ArrayList<>();
            String upstream = "";
            long idleMillis = 0;
            for (int tag = in.readUnsignedByte(); tag != END; tag = in.readUnsignedByte()) {
                if (tag == TABLE) {
                    upstream = in.readUTF();
                    idleMillis = in.readLong();
                } else if (tag == ENDPOINT) {
                    endpoints.add(in.readUTF());
                } else {
                    each.accept(
                            new Assignment(
                                    upstream,
                                    in.readLong(),
                                    in.readLong(),
                                    endpoints.get(in.readInt()),
                                    since + 1000L * in.readInt(),
                                    (tag & CHOSEN) != 0,
                                    (tag & REPLACES) != 0,
                                    (tag & REUSED) != 0,
                                    ""),
                            idleMillis);
                }
            }
            if (!isKnown || checked.getChecksum().getValue() != in.readLong() || in.read() >= 0) {
                throw new DamagedException(file + " is damaged");
            }
        } catch (EOFException | UTFDataFormatException | IndexOutOfBoundsException _) {
            throw new DamagedException(file + " is damaged");
        }
    }

    synchronized void save(SessionTables tables, long nowMillis) {
        if (tables.size() == 0 && Files.notExists(file)) {
            return;
        }
        try {
            PrivateFiles.replace(file, channel -> {
                CheckedOutputStream checked = new CheckedOutputStream(Channels.newOutputStream(channel), new CRC32C());
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(checked, 1 << 16));
                out.writeLong(FORMAT);
                out.writeLong(nowMillis);
                Map<String, Integer> endpoints = new HashMap<>();
                long now = System.nanoTime();
                for (SessionTable table : tables.all()) {
                    write(out, table, endpoints, now);
                }
                out.write(END);
                out.flush();
                out.writeLong(checked.getChecksum().getValue());
                out.flush();
            });
        } catch (IOException e) {
            LOG.warn("{} cannot be written ({}): a restart may forget sticky sessions", file, e.toString());
        }
    }

    private static void write(DataOutputStream out, SessionTable table, Map<String, Integer> endpoints, long now)
            throws IOException {
        out.write(TABLE);
        out.writeUTF(table.upstream());
        out.writeLong(table.idleMillis());
        for (Iterator<List<Assignment>> segments = table.segmentsFrom(0, now).iterator(); segments.hasNext(); ) {
            for (Assignment entry : segments.next()) {
                if (endpoints.putIfAbsent(entry.endpoint(), endpoints.size()) == null) {
                    out.write(ENDPOINT);
                    out.writeUTF(entry.endpoint());
                }
                out.write(ENTRY
                        | (entry.chosen() ? CHOSEN : 0)
                        | (entry.replaces() ? REPLACES : 0)
                        | (entry.reused() ? REUSED : 0));
                out.writeLong(entry.id());
                out.writeLong(entry.stamp());
                out.writeInt(Objects.requireNonNull(endpoints.get(entry.endpoint())));
                out.writeInt((int) (entry.ageMillis() / 1000));
            }
        }
    }
}
