/** A LangGraph4j checkpoint saver backed by Statehouse. */
@NullMarked
package io.statehouse.langgraph4j;

import org.jspecify.annotations.NullMarked;
