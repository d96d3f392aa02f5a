/**
 * The {@code statehousectl} program. Its flags, exit codes and {@code --json} output are stable; the classes in this package
 * and its subpackages are internal, even if public.
 */
@NullMarked
package io.statehouse.cli;

import org.jspecify.annotations.NullMarked;
