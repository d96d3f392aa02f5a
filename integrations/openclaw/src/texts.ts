/** Converts OpenClaw's names and values to ones that the server accepts. */

/** Returns the agent that stores a session. Agent IDs that start with @ are reserved. */
export function agentOf(sessionId: string): string {
  return sessionId.replace(/^@/, "%40");
}

/** Returns a JSON copy of a value in which every string is truncated to `max` characters. */
export function shortened(value: unknown, max: number): unknown {
  const text = JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === "bigint") {
      return String(part);
    }
    return typeof part !== "string" || part.length <= max
      ? part
      : `${part.slice(0, max).toWellFormed()}… (${part.length - max} more characters)`;
  });
  return text === undefined ? null : JSON.parse(text);
}
