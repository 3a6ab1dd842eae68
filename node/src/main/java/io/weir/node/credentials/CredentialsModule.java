package io.weir.node.credentials;

import io.weir.node.state.CoreModule;

/** The credentials that the gateway sends to backends. */
public final class CredentialsModule implements CoreModule {
    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.credentials(upstream -> CredentialsCompiler.compile(upstream, gateway.secrets(), gateway.services()));
    }
}
