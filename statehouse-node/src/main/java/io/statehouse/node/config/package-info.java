/** Node configuration from flags, environment, file and defaults, in that order of precedence. */
@NullMarked
package io.statehouse.node.config;

import org.jspecify.annotations.NullMarked;
