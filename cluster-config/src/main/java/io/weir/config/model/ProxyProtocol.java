package io.weir.config.model;

/** The version of HAProxy's PROXY protocol, which sends the client address at the start of a connection. */
public enum ProxyProtocol {
    /** A line of text. */
    V1,
    /** Binary. */
    V2
}
