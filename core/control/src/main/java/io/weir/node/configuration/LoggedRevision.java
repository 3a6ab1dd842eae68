package io.weir.node.configuration;

import io.weir.node.bundle.ClusterBundles;
import io.weir.node.cluster.RevisionGate;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.json.DataFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The cluster's live revision, as the log has it. */
public record LoggedRevision(ConfigMark mark, String text) {
    public static final String SET = RevisionGate.SET;
    public static final LoggedRevision NONE = new LoggedRevision(ConfigMark.NONE, "");

    private static final String KEY = RevisionGate.KEY;
    private static final String MARK = RevisionGate.MARK;
    private static final String TEXT = "text";

    /** Its entries, by id. */
    public Map<String, String> entries() {
        return Map.of(KEY, key(mark), MARK, mark.number() == 0 ? "" : DataFormat.JSON.text(mark), TEXT, text);
    }

    /** The revision after these entries have changed. */
    public LoggedRevision after(Map<String, String> texts) {
        String json = texts.get(MARK);
        ConfigMark next =
                json == null ? mark : json.isEmpty() ? ConfigMark.NONE : DataFormat.JSON.decode(json, ConfigMark.class);
        return new LoggedRevision(next, texts.getOrDefault(TEXT, text));
    }

    /** Identifies it in a condition. Unlike the mark, it reads the same in every release. */
    private static String key(ConfigMark mark) {
        return RevisionGate.key(mark.number(), mark.hash());
    }

    /** One for each distant place that differs. */
    List<Change> textChanges(String next) {
        return Change.spans(SET, TEXT, text, next);
    }

    public Command replaceBy(LoggedRevision next) {
        return replaceBy(next.mark, List.of(Change.between(SET, TEXT, text, next.text)));
    }

    /** The condition that this revision is still live. */
    private Change isLive() {
        return Change.put(SET, KEY, key(mark));
    }

    ClusterBundles.Logged forBundles() {
        return new ClusterBundles.Logged(mark.manualCount(), text, isLive());
    }

    /** Takes effect only if this revision is still live. */
    Command replaceBy(ConfigMark next, List<Change> textChanges) {
        Map<String, String> texts = new HashMap<>(new LoggedRevision(next, "").entries());
        texts.remove(TEXT);
        List<Change> changes = new ArrayList<>(Command.of(SET, texts).changes());
        changes.addAll(textChanges);
        return new Command(List.of(isLive()), changes);
    }

    @Override
    public String toString() {
        return "revision " + mark.number();
    }
}
