package io.weir.node.files;

import io.weir.node.files.decide.FileHead;
import io.weir.protocol.http.Problem;

/** What a path leads to. */
sealed interface Found {
    /** A small file, or one that was compressed. Shared by requests. */
    record InMemory(FileHead head, FileCache.Content content, String version, String digest) implements Found {}

    /** For one request, which must close it. */
    record Open(FileHead head, OpenFile content) implements Found {}

    record Failed(Problem problem) implements Found {}

    enum NoFile implements Found {
        /** The whole folder is missing, for example a volume that is not mounted. */
        NO_ROOT,
        MISSING,
        /** It has an index or is forbidden, but the path lacks the final slash. */
        FOLDER
    }
}
