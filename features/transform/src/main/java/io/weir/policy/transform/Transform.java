package io.weir.policy.transform;

import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy.Statuses;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts and edits bodies.
 *
 * @param request empty leaves requests unchanged
 * @param response empty leaves responses unchanged
 * @param soap translates between SOAP and JSON; {@code request} and {@code response} then name no formats
 * @param form how form fields are parsed
 * @param bodyBytes larger bodies fail with 413 or 502, unless they are streamed
 * @param depth maximum nesting of objects, arrays or elements
 */
public record Transform(
        String name,
        Optional<Request> request,
        Optional<Response> response,
        Optional<Soap> soap,
        Xml xml,
        Types form,
        Csv csv,
        int bodyBytes,
        int depth)
        implements Policy {
    public static final int BODY_BYTES = 1024 * 1024;
    public static final int DEPTH = 64;
    public static final String JSON = "application/json";

    /**
     * Request bodies.
     *
     * @param accept media types to convert; empty passes all through
     * @param to the media type sent to the backend, also accepted from clients
     * @param body edits applied between decoding and encoding
     */
    public record Request(List<String> accept, String to, Optional<BodySteps> body) {
        public Request {
            accept = List.copyOf(accept);
        }

        boolean names(String type) {
            return to.equals(type) || accept.contains(type);
        }
    }

    /**
     * Response bodies.
     *
     * @param offer media types that clients may choose, in order of preference; empty keeps the backend's
     * @param from the media type requested from the backend
     * @param body edits applied between decoding and encoding
     */
    public record Response(List<String> offer, String from, Optional<BodySteps> body) {
        public Response {
            offer = List.copyOf(offer);
        }
    }

    /** How values are typed in formats that have only strings. */
    public enum Types {
        /** Always a string. */
        TEXT,
        /** A boolean or number if written as in JSON, with up to 15 digits and no exponent. */
        INFERRED
    }

    /**
     * The mapping between XML and JSON.
     *
     * @param root the root element, which is omitted from the tree; if empty, it is the tree's only member
     * @param arrays elements that are always array items
     * @param texts elements that are always strings
     * @param hints adds attributes for type information that XML would otherwise lose
     */
    public record Xml(Optional<String> root, Types types, List<String> arrays, List<String> texts, boolean hints) {
        public static final Xml DEFAULT = new Xml(Optional.empty(), Types.TEXT, List.of(), List.of(), true);

        public Xml {
            arrays = List.copyOf(arrays);
            texts = List.copyOf(texts);
        }
    }

    /**
     * @param delimiter between the fields of a line
     * @param keepsFormulas whether texts that a spreadsheet would evaluate are written unchanged
     */
    public record Csv(char delimiter, Types types, boolean keepsFormulas) {
        public static final Csv DEFAULT = new Csv(',', Types.TEXT, false);

        /** Part of cache keys and entity tags, which must stay the same for existing configurations. */
        @Override
        public String toString() {
            return "Csv[delimiter=" + delimiter + ", types=" + types + (keepsFormulas ? ", keepsFormulas]" : "]");
        }
    }

    /**
     * One operation of a SOAP service.
     *
     * @param side the side that uses SOAP
     * @param namespace of the operation's elements
     * @param operation the request's body element
     * @param answer the response's body element
     * @param action {@code SOAPAction}, or the media type's {@code action}
     * @param qualified whether child elements are also in the namespace
     * @param header SOAP header elements in {@code namespace}, with their text
     */
    public record Soap(
            SoapVersion version,
            SoapSide side,
            String namespace,
            String operation,
            String answer,
            String action,
            boolean qualified,
            Map<String, String> header) {
        public Soap {
            header = Collections.unmodifiableMap(new LinkedHashMap<>(header));
        }
    }

    /** SOAP 1.1 (2000) and 1.2 (2007). */
    public enum SoapVersion {
        V1_1("1.1"),
        V1_2("1.2");

        private final String spelling;

        SoapVersion(String spelling) {
            this.spelling = spelling;
        }

        /** In configuration syntax. */
        public String spelling() {
            return spelling;
        }
    }

    /** The side of the gateway that uses SOAP. */
    public enum SoapSide {
        BACKEND,
        CLIENT
    }

    @Override
    public boolean changesOnlyRequests() {
        return response.isEmpty() && soap.isEmpty();
    }

    @Override
    public List<String> responseTypes() {
        return response.map(Response::offer).orElse(List.of());
    }

    @Override
    public List<Template> responseTemplates() {
        return BodyStepsReader.responseTemplates(this);
    }

    @Override
    public List<Variable> variables() {
        return BodyStepsReader.variables(this);
    }

    /** Edits applied in order to a body that is JSON or was converted to JSON. */
    public record BodySteps(List<Step> steps) {
        public BodySteps {
            steps = List.copyOf(steps);
        }

        /**
         * @param when the response statuses it applies to; empty for requests
         * @param alwaysRemoves whether the members that it removes are removed at the other statuses too
         */
        public record Step(List<Statuses> when, boolean alwaysRemoves, Edit edit) {
            public Step {
                when = List.copyOf(when);
            }

            /** Part of cache keys and entity tags, which must stay the same for existing configurations. */
            @Override
            public String toString() {
                return "Step[when=" + when + ", edit=" + edit + "]";
            }
        }

        /** One way to change a body. */
        public sealed interface Edit {}

        /**
         * An atomic JSON Patch (RFC 6902).
         *
         * @param skipped whether a failed patch leaves the body unchanged instead of causing an error
         */
        public record Patch(List<Operation> operations, boolean skipped) implements Edit {
            public Patch {
                operations = List.copyOf(operations);
            }
        }

        /**
         * One patch operation.
         *
         * @param path a JSON Pointer (RFC 6901)
         * @param from for {@code move} and {@code copy}
         * @param value for {@code add}, {@code replace} and {@code test}: single-line JSON whose strings are templates
         */
        public record Operation(Op op, String path, Optional<String> from, Optional<String> value) {}

        /** RFC 6902 §4. */
        public enum Op {
            ADD,
            REMOVE,
            REPLACE,
            MOVE,
            COPY,
            TEST
        }

        /** JSON Merge Patch (RFC 7396). {@code json} is single-line JSON whose strings are templates. */
        public record Merge(String json) implements Edit {}

        /** Replaces the body with the result of a JSONata expression. */
        public record Project(String expression) implements Edit {}
    }
}
