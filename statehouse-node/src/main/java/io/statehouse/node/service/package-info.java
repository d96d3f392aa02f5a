/** The path of every read and write, for all transports: authorize, check limits, then propose or read. */
@NullMarked
package io.statehouse.node.service;

import org.jspecify.annotations.NullMarked;
