/** Event sessions, their reducers, and the recording of runs. */
@NullMarked
package io.statehouse.node.agent.session;

import org.jspecify.annotations.NullMarked;
