/** Turns files into text, and PEM into certificates. The CLI and the nodes share it, and so read a file alike. */
@NullMarked
package io.weir.protocol.text;

import org.jspecify.annotations.NullMarked;
