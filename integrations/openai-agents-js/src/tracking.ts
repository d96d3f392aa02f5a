/** Loads the SDK's module that tracks the usage of failed calls. The SDK exports only its reporting side. */

export async function loadTracking(): Promise<unknown> {
  return import(new URL("../runner/usageTracking.mjs", import.meta.resolve("@openai/agents-core/utils/internal")).href);
}
