package io.weir.config.model;

import java.util.Locale;
import java.util.Map;

/** Media types by extension. The JDK's table lacks those of modules, fonts and manifests, and varies with its version. */
public final class FileTypes {
    private static final String UTF_8 = "; charset=utf-8";

    private FileTypes() {}

    /** @param own by extension in lower case; {@code *} for those that are not known */
    public static String of(String name, Map<String, String> own) {
        String extension = extension(name);
        return own.getOrDefault(extension, builtIn(extension, own.getOrDefault("*", "application/octet-stream")));
    }

    /** Of the last segment, in lower case; empty if it has none. */
    public static String extension(String name) {
        int dot = name.lastIndexOf('.');
        return dot <= name.lastIndexOf('/') ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT);
    }

    private static String builtIn(String extension, String unknown) {
        return switch (extension) {
            case "html", "htm" -> "text/html" + UTF_8;
            case "css" -> "text/css" + UTF_8;
            case "js", "mjs", "cjs" -> "text/javascript" + UTF_8;
            case "txt", "text", "log", "asc" -> "text/plain" + UTF_8;
            case "md" -> "text/markdown" + UTF_8;
            case "csv" -> "text/csv" + UTF_8;
            case "ics" -> "text/calendar" + UTF_8;
            case "vtt" -> "text/vtt" + UTF_8;
            case "xml" -> "text/xml";
            case "json", "map" -> "application/json";
            case "jsonld" -> "application/ld+json";
            case "webmanifest" -> "application/manifest+json";
            case "yaml", "yml" -> "application/yaml";
            case "xhtml" -> "application/xhtml+xml";
            case "atom" -> "application/atom+xml";
            case "rss" -> "application/rss+xml";
            case "wasm" -> "application/wasm";
            case "pdf" -> "application/pdf";
            case "epub" -> "application/epub+zip";
            case "zip" -> "application/zip";
            case "gz", "tgz" -> "application/gzip";
            case "zst" -> "application/zstd";
            case "tar" -> "application/x-tar";
            case "jar" -> "application/java-archive";
            case "apk" -> "application/vnd.android.package-archive";
            case "m3u8" -> "application/vnd.apple.mpegurl";
            case "mpd" -> "application/dash+xml";
            case "docx" -> "application/vnd.openxmlformats-officedocument.wordprocessingml.document";
            case "xlsx" -> "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
            case "pptx" -> "application/vnd.openxmlformats-officedocument.presentationml.presentation";
            case "eot" -> "application/vnd.ms-fontobject";
            case "png" -> "image/png";
            case "apng" -> "image/apng";
            case "jpg", "jpeg" -> "image/jpeg";
            case "gif" -> "image/gif";
            case "webp" -> "image/webp";
            case "avif" -> "image/avif";
            case "jxl" -> "image/jxl";
            case "heic" -> "image/heic";
            case "svg" -> "image/svg+xml";
            case "ico" -> "image/x-icon";
            case "bmp" -> "image/bmp";
            case "tif", "tiff" -> "image/tiff";
            case "woff" -> "font/woff";
            case "woff2" -> "font/woff2";
            case "ttf" -> "font/ttf";
            case "otf" -> "font/otf";
            case "mp3" -> "audio/mpeg";
            case "m4a" -> "audio/mp4";
            case "aac" -> "audio/aac";
            case "ogg", "oga", "opus" -> "audio/ogg";
            case "flac" -> "audio/flac";
            case "wav" -> "audio/wav";
            case "mp4", "m4v" -> "video/mp4";
            case "webm" -> "video/webm";
            case "ogv" -> "video/ogg";
            case "mov" -> "video/quicktime";
            case "mkv" -> "video/x-matroska";
            case "ts" -> "video/mp2t";
            default -> unknown;
        };
    }
}
