/** Namespace quotas and usage accounting. */
@NullMarked
package io.statehouse.statemachine.quota;

import org.jspecify.annotations.NullMarked;
