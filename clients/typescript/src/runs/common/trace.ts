/** Reads the active OpenTelemetry trace, without depending on OpenTelemetry. */

interface Api {
  readonly context?: { active(): { getValue(key: symbol): { spanContext(): { traceId: string } } | undefined } };
}

// All copies of @opentelemetry/api 1.x in a process share their state through these symbols, even in a bundle.
const API = Symbol.for("opentelemetry.js.api.1");
const SPAN = Symbol.for("OpenTelemetry Context Key SPAN");

/** Returns the id of the active trace. Call it when a step begins, since a stream may end in another context. */
export function activeTraceId(): string | undefined {
  const id = (globalThis as { [API]?: Api })[API]?.context?.active().getValue(SPAN)?.spanContext().traceId;
  // The spans of a no-op tracer have an id of zeros.
  return id !== undefined && /[^0]/.test(id) ? id : undefined;
}
