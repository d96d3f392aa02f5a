/** A LangChain4j chat memory store backed by Statehouse. */
@NullMarked
package io.statehouse.langchain4j;

import org.jspecify.annotations.NullMarked;
