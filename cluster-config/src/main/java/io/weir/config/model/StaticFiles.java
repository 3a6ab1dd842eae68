package io.weir.config.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A folder that a route serves. A request that finds no file gets the route's action.
 *
 * @param root a path, with or without {@code file:}
 * @param index names of the file that stands for a folder
 * @param suffixes appended to a path that names no file
 * @param fallbackFile a path below the root, served in place of a missing file
 * @param precompressed whether {@code .br}, {@code .zst} and {@code .gz} beside a file are used
 * @param cacheControl empty for none
 * @param types media types by extension in lower case, before the built-in ones; {@code *} for unknown extensions
 * @param forbidFolders whether a folder without an index gets 403, in place of the fallback
 */
public record StaticFiles(
        String root,
        List<String> index,
        List<String> suffixes,
        Optional<String> fallbackFile,
        boolean precompressed,
        String cacheControl,
        Map<String, String> types,
        boolean forbidFolders) {
    public StaticFiles {
        index = List.copyOf(index);
        suffixes = List.copyOf(suffixes);
        types = Map.copyOf(types);
    }
}
