/** The {@code notify} command, which posts events that need a person's attention to a webhook. */
@NullMarked
package io.statehouse.cli.notify;

import org.jspecify.annotations.NullMarked;
