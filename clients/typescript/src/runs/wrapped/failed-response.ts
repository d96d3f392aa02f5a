/** Records a response with an error status, and restores it in a rerun. */

import { RecordedError } from "../events/recorded-error.js";
import { ProviderError } from "./reading.js";

const BODY_CHARS_MAX = 2000;
/** The SDK retries without reading the body, so one that stalls must not hold it up. */
const BODY_WAIT_MS = 1000;

/** Returns the error to record. It consumes `body`, a copy of the response's. */
export async function errorOf({ status, statusText }: Response, body: ReadableStream<Uint8Array>): Promise<ProviderError> {
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  const cancel = (): unknown => reader.cancel().catch(() => undefined);
  const read = async (): Promise<string> => {
    let text = "";
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      text += decoder.decode(next.value, { stream: true });
      // The mask would miss a secret that is cut in two.
      if (text.length > BODY_CHARS_MAX) {
        return statusText;
      }
    }
    return text;
  };
  const timer = setTimeout(cancel, BODY_WAIT_MS);
  const text = await read().catch(() => statusText);
  clearTimeout(timer);
  cancel();
  return new ProviderError(`HTTP ${status}: ${text}`, status);
}

/** Returns the response behind a recorded error, so that the SDK throws its own. Rethrows any other error. */
export function responseOf(error: unknown): Response {
  const isRecorded = error instanceof RecordedError && error.name === "ProviderError";
  const [, status, text] = (isRecorded && /^HTTP ([45]\d\d): (.*)$/s.exec(error.message)) || [];
  if (status === undefined) {
    throw error;
  }
  return new Response(text, { status: Number(status), headers: { "x-should-retry": "false" } });
}
