package io.weir.node.cluster;

import io.weir.node.log.Frame;
import io.weir.node.support.Zlib;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Compresses frames of the log for other regions. Each is compressed by itself, because any may be lost. */
final class FrameCompression {
    /**
     * The CBOR of typical frames without their values. Names of fields are most of a frame without rows. Part of the protocol between
     * releases: it must stay as it is when frames change.
     */
    private static final Zlib ZLIB = new Zlib("""
            \277e@typedDonegsessionhsequencehpositionhrejected\200eindexgrefused\200fcounts\
            \277e@typegRequestforigindhops\000dcall\277e@typegProposegsessionhsequencehcommands\
            \237\277jconditions\201\277csetg~creditbidgmarginsdtextikeepStart\000gkeepEnd\000\377gchanges\200\
            drows\201\277etable~usage@~quota@bopcADDbopeCLAIMfpackeddsums\000ewidth\000\377\377\377\
            dpart\277gsessionhsequencefnumber\000ecount\001ebytes\
            drolehFOLLOWERfstoredgmessage\277dkindhAPPENDEDfsender\277bidx$\
            \277e@typedRaftdfrom\277gaddresspekko://weir@bidx$dnameghistory\277gclusterx$eepoch\000\377\
            hpresence\277kincarnationfmember\365hmajority\365glistens\365icandidacy\277fstands\365hsucceeds`\377\377\
            ephasegRUNNINGdrolefLEADERfstoredicommitted\377cyou\277bidx$\377gmessage\277dkindfAPPENDfsender\277bidx$\
            \377dtermbat\277eindexdterm\377fnumbereround\277equerydflow\377\
            dload\277gentries\200egroup\366echunk\366\377\377\377""".getBytes(StandardCharsets.ISO_8859_1));

    private FrameCompression() {}

    /** Whether it is one of the frames that each write causes. They are nearly all of the traffic. */
    static boolean gains(Frame frame) {
        return frame instanceof Frame.Raft || frame instanceof Frame.Request || frame instanceof Frame.Done;
    }

    static byte[] compress(Frame frame) {
        return ZLIB.deflate(Frame.encode(frame));
    }

    /** Reads a frame whether it is compressed or not. */
    static Frame decode(byte[] bytes) throws IOException {
        return Frame.decode(Zlib.isDeflated(bytes) ? ZLIB.inflate(bytes) : bytes);
    }
}
