/**
 * Converts between HTTP/2 headers and the HTTP/1.1 lines that exchanges use. Start with {@link HeaderListReader}, then
 * {@link HeaderListWriter}.
 */
@NullMarked
package io.weir.node.dataplane.fields;

import org.jspecify.annotations.NullMarked;
