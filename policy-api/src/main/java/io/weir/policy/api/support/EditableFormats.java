package io.weir.policy.api.support;

import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.WeightedList;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.function.Predicate;

/** Keeps a client from getting a member that a policy removes, by choosing a format in which the policy cannot remove it. */
public final class EditableFormats {
    /** The detail of the 502 for a successful response in such a format. */
    public static final String NOT_EDITABLE = "The response has a format from which members cannot be removed";

    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final String JSON = "application/json";

    private EditableFormats() {}

    /**
     * Leaves the editable types in {@code Accept}. JSON stands in for the others, and any type comes last, so that a backend can still
     * send a file.
     *
     * @param editable tests a media type in lower case, without parameters
     */
    public static void request(UpstreamRequest request, Predicate<String> editable) {
        String accept = request.header(ACCEPT);
        byte[] list = (accept == null ? "" : accept).getBytes(StandardCharsets.ISO_8859_1);
        StringJoiner kept = new StringJoiner(", ");
        boolean complete = true;
        boolean hasJson = false;
        for (int start = 0; start < list.length; ) {
            int end = WeightedList.memberEnd(list, start, list.length);
            String member = new String(list, start, end - start, StandardCharsets.ISO_8859_1).strip();
            String type = MediaType.essence(member);
            if (type.indexOf('/') > 0 && editable.test(type) && WeightedList.weight(list, start, end) > 0) {
                kept.add(member);
                hasJson |= type.equals(JSON);
            } else {
                complete = false;
            }
            start = end + 1;
        }
        if (!complete || kept.length() == 0) {
            if (!hasJson) {
                kept.add(kept.length() == 0 ? JSON : JSON + ";q=0.01");
            }
            request.setHeader(ACCEPT, kept.add("*/*;q=0.001").toString());
        }
    }

    /** Whether a body of this {@code Content-Type} is a file, which passes although it cannot be edited. */
    public static boolean isFile(String contentType) {
        String type = MediaType.essence(contentType);
        return switch (type.substring(0, type.indexOf('/') + 1)) {
            case "image/", "audio/", "video/", "font/", "model/" -> true;
            default ->
                switch (type) {
                    case "application/pdf", "application/octet-stream", "application/zip", "application/gzip" -> true;
                    default -> false;
                };
        };
    }
}
