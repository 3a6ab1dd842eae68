package io.weir.node.waf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weir.node.state.RuleMatches;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The messages between a node and an engine process. Both run the same build. The node sends a command, and reads its reply. */
final class Pipe {
    /** The id of a set, those of its parts, and the parts that are new. The reply is the index of a rejected part or -1, and the error. */
    static final int LOAD = 1;

    /** The ids of the sets and parts to keep. It has no reply. */
    static final int RETAIN = 2;

    /** The id of a set, whether to go on after a denial, and a transaction. The reply is a verdict. */
    static final int CHECK = 3;

    /** A damaged engine must not make the node allocate more. */
    private static final int MAX_LENGTH = 20 << 20;

    final DataInputStream in;
    final DataOutputStream out;

    Pipe(InputStream in, OutputStream out) {
        this.in = new DataInputStream(in);
        this.out = new DataOutputStream(out);
    }

    private void writeBytes(byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private byte[] readBytes() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_LENGTH) {
            throw new IOException("a message has the length " + length);
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    void writeText(String text) throws IOException {
        writeBytes(text.getBytes(ISO_8859_1));
    }

    String readText() throws IOException {
        return new String(readBytes(), ISO_8859_1);
    }

    void writeTexts(Collection<String> texts) throws IOException {
        out.writeInt(texts.size());
        for (String text : texts) {
            writeText(text);
        }
    }

    List<String> readTexts() throws IOException {
        List<String> texts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            texts.add(readText());
        }
        return texts;
    }

    void writeTransaction(Transaction transaction) throws IOException {
        writeText(transaction.id());
        writeText(transaction.client());
        out.writeInt(transaction.port());
        writeText(transaction.method());
        writeTexts(transaction.targets());
        writeText(transaction.version());
        writeMessage(transaction.request());
        out.writeInt(transaction.status());
        out.writeBoolean(transaction.response().isPresent());
        if (transaction.response().isPresent()) {
            writeMessage(transaction.response().get());
        }
    }

    Transaction readTransaction() throws IOException {
        return new Transaction(
                readText(),
                readText(),
                in.readInt(),
                readText(),
                readTexts(),
                readText(),
                readMessage(),
                in.readInt(),
                in.readBoolean() ? Optional.of(readMessage()) : Optional.empty());
    }

    private void writeMessage(Message message) throws IOException {
        out.writeInt(message.headers.size());
        for (Message.Header header : message.headers) {
            writeText(header.name());
            writeText(header.value());
        }
        writeBytes(message.body);
        out.writeBoolean(message.cut);
    }

    private Message readMessage() throws IOException {
        List<Message.Header> headers = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            headers.add(new Message.Header(readText(), readText()));
        }
        return new Message(headers, readBytes(), in.readBoolean());
    }

    void writeVerdict(Verdict verdict) throws IOException {
        writeText(verdict.kind().name());
        out.writeInt(verdict.status());
        writeText(verdict.location());
        out.writeInt(verdict.matches().size());
        for (RuleMatches.Match match : verdict.matches()) {
            out.writeInt(match.rule());
            writeText(match.variable());
        }
    }

    Verdict readVerdict() throws IOException {
        Verdict.Kind kind = Verdict.Kind.valueOf(readText());
        int status = in.readInt();
        String location = readText();
        List<RuleMatches.Match> matches = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            matches.add(new RuleMatches.Match(in.readInt(), readText(), ""));
        }
        return new Verdict(kind, status, location, matches);
    }
}
