/** The policy {@code mcp}: reads the calls of the Model Context Protocol, filters lists of tools, and leads clients to the login. */
@NullMarked
package io.weir.node.mcp;

import org.jspecify.annotations.NullMarked;
