package io.weir.kubernetes.translate;

/**
 * A port of a Service whose endpoints are needed.
 *
 * @param portName also names the port in EndpointSlices; empty for an unnamed port
 */
public record ServicePort(String namespace, String service, String portName) {
    /** As an endpoint of an upstream. */
    String address() {
        return "service:" + namespace + "/" + service + ":" + portName;
    }
}
