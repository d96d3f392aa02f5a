/** The {@code doctor} command and its checks. */
@NullMarked
package io.statehouse.cli.doctor;

import org.jspecify.annotations.NullMarked;
