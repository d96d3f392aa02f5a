/** Handling common to all calls: admission, deadlines, auditing and status codes. */
@NullMarked
package io.statehouse.node.grpc.call;

import org.jspecify.annotations.NullMarked;
