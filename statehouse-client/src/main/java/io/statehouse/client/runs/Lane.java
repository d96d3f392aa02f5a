package io.statehouse.client.runs;

import org.jspecify.annotations.Nullable;

/**
 * An agent, and the tool call inside which it runs. The requests of a lane form one conversation.
 *
 * @param parent the key of that tool call; null for the outermost agent, and {@link #ASIDE} for other calls outside tools
 */
record Lane(String agent, @Nullable String parent) {
    static final String ASIDE = "aside";
}
