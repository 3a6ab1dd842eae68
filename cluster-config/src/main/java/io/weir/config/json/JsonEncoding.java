package io.weir.config.json;

/** Recognises JSON that a client has sent as a form by mistake. */
public final class JsonEncoding {
    public static final String SENT_AS_FORM = "The body is JSON, but its Content-Type declares a form";

    private JsonEncoding() {}

    /** Detects JSON sent with curl's default form content type. No real form starts this way. */
    public static boolean isSentAsForm(String form) {
        String begin = form.substring(0, Math.min(form.length(), 100)).stripLeading();
        return begin.startsWith("{")
                || begin.startsWith("[") && begin.substring(1).stripLeading().startsWith("{");
    }
}
