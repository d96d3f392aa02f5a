/** Text handling shared by the node and the CLI: files, standard input, arguments, variables and booleans. */
@NullMarked
package io.statehouse.proto.text;

import org.jspecify.annotations.NullMarked;
