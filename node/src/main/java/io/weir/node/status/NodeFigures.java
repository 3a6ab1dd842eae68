package io.weir.node.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.weir.config.controller.ControllerProblem;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeResources;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What one node reports for the status.
 *
 * @param diskBytes the size of the data directory's file system; 0 if unknown
 * @param warnings their name in messages is from the time when only plugins had any
 * @param configFailure why the node cannot apply the live revision; empty if it can
 * @param controller the problem of the Kubernetes controller, if this node runs it
 */
public record NodeFigures(
        NodeResources dataPlane,
        String dataDir,
        long freeDiskBytes,
        long diskBytes,
        @JsonProperty("pluginProblems") List<String> warnings,
        String configFailure,
        Optional<ControllerProblem> controller,
        Readiness readiness) {
    public static final NodeCalls.Topic<Integer, NodeFigures> TOPIC =
            new NodeCalls.Topic<>("resources", Integer.class, NodeFigures.class);

    public enum WarmUpPhase {
        /** It has not begun, or is over. */
        NONE,
        BEFORE_READINESS,
        WHILE_IDLE
    }

    public record Readiness(boolean ready, WarmUpPhase warmUp) {
        /** This node's, as a service. */
        public interface Source extends Supplier<Readiness> {}
    }

    boolean isIn(WarmUpPhase phase) {
        return readiness.warmUp == phase;
    }

    /** Blocks on the disk, but needs no file descriptor. */
    public static NodeFigures read(
            NodeResources dataPlane,
            Path dataDir,
            List<String> warnings,
            String configFailure,
            Optional<ControllerProblem> controller,
            Readiness readiness) {
        return new NodeFigures(
                dataPlane,
                dataDir.toAbsolutePath().toString(),
                dataDir.toFile().getUsableSpace(),
                dataDir.toFile().getTotalSpace(),
                warnings,
                configFailure,
                controller,
                readiness);
    }
}
