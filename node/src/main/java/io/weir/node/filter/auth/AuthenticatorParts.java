package io.weir.node.filter.auth;

import io.weir.node.filter.CompilerPorts;

/** The dependencies of one policy's authenticators. */
record AuthenticatorParts(
        Consumers consumers, CompilerPorts ports, AuthenticationState state, Stripping stripping, Guesses guesses) {}
