/** Trace ids that link work to its request, and optional span export to OpenTelemetry. */
@NullMarked
package io.statehouse.node.tracing;

import org.jspecify.annotations.NullMarked;
