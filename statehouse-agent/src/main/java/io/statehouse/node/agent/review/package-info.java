/** The methods that total, find, score and export recorded runs. */
@NullMarked
package io.statehouse.node.agent.review;

import org.jspecify.annotations.NullMarked;
