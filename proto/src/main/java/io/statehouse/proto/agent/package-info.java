/**
 * The contract of the agent layer: its methods, their parameters and results as records, and its reserved keys.
 *
 * <p>The node, the Java client and {@code statehousectl} use these records. The Python and TypeScript types and
 * {@code docs/agent-methods.md} are generated from them. The JSON that they describe is a released API; the Java types
 * are internal, because a new parameter changes a record's constructor.
 *
 * <p>A component {@code ttlMs} is the JSON member {@code ttl_ms}, and the order of components is the order of positional
 * parameters and of result members. A {@code @Nullable} parameter is optional; a {@code @Nullable} result member may be
 * null. Times are RFC 3339 strings in UTC. To stay compatible, add components at the end and make them nullable.
 */
@NullMarked
package io.statehouse.proto.agent;

import org.jspecify.annotations.NullMarked;
