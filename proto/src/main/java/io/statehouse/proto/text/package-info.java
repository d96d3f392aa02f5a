/** Text handling shared by the node and the CLI: files, standard input, arguments, variables and booleans. */
package io.statehouse.proto.text;
