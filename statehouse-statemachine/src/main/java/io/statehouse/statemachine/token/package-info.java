/** Access tokens in the replicated state. */
@NullMarked
package io.statehouse.statemachine.token;

import org.jspecify.annotations.NullMarked;
