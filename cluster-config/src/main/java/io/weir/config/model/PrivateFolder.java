package io.weir.config.model;

/** A part of a configuration that names a folder in which nodes keep data. No route serves its files. */
public interface PrivateFolder {
    /** Absolute, or relative to the data directory. */
    String path();
}
