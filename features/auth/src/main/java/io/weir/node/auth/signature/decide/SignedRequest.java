package io.weir.node.auth.signature.decide;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import io.weir.protocol.http.value.StructuredField;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Provides a request's component values (RFC 9421 §2). Path and query are used as sent; their routed and forwarded
 * forms derive from them.
 *
 * @param secure whether the client used TLS
 * @param hasBody whether it is known to have a body
 */
public record SignedRequest(RequestHead head, boolean secure, boolean hasBody) {
    private static final HeaderName HOST = HeaderName.of("host");

    /** The component's value; null if absent or ambiguous. */
    @Nullable
    String value(SignatureComponent component) {
        return component.name().startsWith("@") ? derived(component) : field(component);
    }

    private @Nullable String derived(SignatureComponent component) {
        return switch (component.name()) {
            case "@method" -> head.methodText();
            case "@target-uri" -> scheme() + "://" + authority() + target();
            case "@authority" -> authority();
            case "@scheme" -> scheme();
            case "@request-target" -> target();
            case "@path" -> head.sentPath();
            case "@query" -> "?" + query();
            case "@query-param" -> formParameter(query(), component.key());
            default -> null;
        };
    }

    private String scheme() {
        return secure ? "https" : "http";
    }

    private String query() {
        return head.text(head.queryStart(), head.queryEnd());
    }

    /** Path and query as they were sent. */
    public String target() {
        return head.hasQuery() ? head.sentPath() + "?" + query() : head.sentPath();
    }

    /** Without the scheme's default port (§2.2.3). */
    private String authority() {
        String host = head.text(head.hostStart(), head.hostEnd());
        String port = head.text(Math.min(head.hostEnd(), head.authorityEnd()), head.authorityEnd());
        boolean usual = port.length() <= 1 || port.equals(secure ? ":443" : ":80");
        return usual ? host : host + port;
    }

    private @Nullable String field(SignatureComponent component) {
        if (component.form() == SignatureComponent.Form.BYTES) {
            return isOverruled(component.name()) ? null : FieldForms.bytes(head, HeaderName.of(component.name()));
        }
        String value = field(component.name());
        return switch (component.form()) {
            case STRICT -> value == null ? null : FieldForms.strict(component.name(), value);
            case KEY -> value == null ? null : FieldForms.member(value, component.key());
            default -> value;
        };
    }

    /** Whether the request target overrides {@code Host} (RFC 9112 §3.2.2), so that the signed host is not the effective one. */
    private boolean isOverruled(String name) {
        int host = name.equals("host") ? head.indexOf(HOST, 0) : -1;
        return host >= 0
                && !Arrays.equals(
                        head.buffer(),
                        head.valueStart(host),
                        head.valueEnd(host),
                        head.buffer(),
                        head.hostStart(),
                        head.authorityEnd());
    }

    /** All values of a header, joined as a list (§2.1); null if absent. */
    public @Nullable String field(String name) {
        return isOverruled(name) ? null : head.joined(HeaderName.of(name), ", ");
    }

    /** The same request if its body of unknown length is not empty. */
    public SignedRequest withBody() {
        return new SignedRequest(head, secure, true);
    }

    /**
     * Normalizes form-encoded query parameters (RFC 9421 §2.2.8; WHATWG URL, urlencoded). The value of the one
     * parameter of that name, encoded; null when there is none, or more than one.
     */
    private static @Nullable String formParameter(String query, String encodedName) {
        String found = null;
        for (QueryParameter parameter : QueryParameter.in(query)) {
            if (!parameter.isEmpty() && normalizedForm(parameter.name()).equals(encodedName)) {
                if (found != null) {
                    return null;
                }
                found = normalizedForm(parameter.value());
            }
        }
        return found;
    }

    /** Decodes and re-encodes to a canonical form. */
    private static String normalizedForm(String text) {
        return PercentEncoding.encode(PercentEncoding.decodeLeniently(text, true), PercentEncoding.FORM);
    }

    /** Header value serializations for signatures (RFC 9421 §2.1.1 to §2.1.3). */
    private static final class FieldForms {
        private enum Type {
            ITEM,
            LIST,
            DICTIONARY
        }

        /** From the HTTP field name registry. Other headers have no known type and cannot be reserialized. */
        private static final Map<String, Type> TYPES = Map.ofEntries(
                Map.entry("accept-signature", Type.DICTIONARY),
                Map.entry("cache-status", Type.LIST),
                Map.entry("client-cert", Type.ITEM),
                Map.entry("client-cert-chain", Type.LIST),
                Map.entry("content-digest", Type.DICTIONARY),
                Map.entry("priority", Type.DICTIONARY),
                Map.entry("proxy-status", Type.LIST),
                Map.entry("repr-digest", Type.DICTIONARY),
                Map.entry("signature", Type.DICTIONARY),
                Map.entry("signature-input", Type.DICTIONARY),
                Map.entry("want-content-digest", Type.DICTIONARY),
                Map.entry("want-repr-digest", Type.DICTIONARY));

        private FieldForms() {}

        /** {@code sf}: null if the header's type is unknown or its value does not parse. */
        static @Nullable String strict(String name, String value) {
            Type type = TYPES.get(name);
            if (type == null) {
                return null;
            }
            return switch (type) {
                case ITEM -> {
                    Item item = StructuredField.item(value, Rules.UNIQUE_KEYS);
                    yield item == null ? null : item.serialized();
                }
                case LIST -> {
                    List<Member> list = StructuredField.list(value, Rules.UNIQUE_KEYS);
                    yield list == null ? null : StructuredField.write(list);
                }
                case DICTIONARY -> {
                    Map<String, Member> dictionary = StructuredField.dictionary(value, Rules.UNIQUE_KEYS);
                    yield dictionary == null ? null : StructuredField.write(dictionary);
                }
            };
        }

        /** {@code key}: null if the value is not a dictionary or lacks the member. */
        static @Nullable String member(String value, String key) {
            Map<String, Member> dictionary = StructuredField.dictionary(value, Rules.UNIQUE_KEYS);
            Member member = dictionary == null ? null : dictionary.get(key);
            return member == null ? null : member.serialized();
        }

        /** {@code bs}: null if the header is absent. */
        static @Nullable String bytes(RequestHead head, HeaderName name) {
            StringBuilder all = new StringBuilder();
            for (int field = head.indexOf(name, 0); field >= 0; field = head.indexOf(name, field + 1)) {
                byte[] line = Arrays.copyOfRange(head.buffer(), head.valueStart(field), head.valueEnd(field));
                all.append(all.isEmpty() ? ":" : ", :")
                        .append(Base64.getEncoder().encodeToString(line))
                        .append(':');
            }
            return all.isEmpty() ? null : all.toString();
        }
    }
}
