/** The expiry of idle conversations: sessions, their approvals, and the threads of framework adapters. */
@NullMarked
package io.statehouse.node.expiry;

import org.jspecify.annotations.NullMarked;
