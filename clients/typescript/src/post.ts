/** The transport of unary calls, and its implementation with `fetch`. */

/** The subset of `fetch` that the client needs, without platform extensions. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** A complete HTTP response. */
export interface Reply {
  readonly ok: boolean;
  readonly status: number;
  readonly text: string;
  /** Returns the header with this lowercase name. */
  header(name: string): string | undefined;
}

/** A request in flight. */
export interface Posting {
  readonly reply: Promise<Reply>;
  /** Aborts the request, so that `reply` rejects. */
  cancel(): void;
}

/** Sends a POST request once, without following redirects. Calls `onStart` when the response headers arrive. */
export type Post = (url: string, headers: Record<string, string>, body: string, onStart: () => void) => Posting;

const FOUND = 302;

/** Returns a transport that uses the given `fetch`. */
export function fetchPost(fetch: Fetch): Post {
  return (url, headers, body, onStart) => {
    const aborter = new AbortController();
    const send = async (): Promise<Reply> => {
      const init = { method: "POST", headers, body: sentOnce(body), signal: aborter.signal, redirect: "manual" } as const;
      const response = await fetch(url, init);
      onStart();
      return replyOf(response);
    };
    return { reply: send(), cancel: () => aborter.abort() };
  };
}

/** Reads a response to its end. */
export async function replyOf(response: Response): Promise<Reply> {
  return {
    ok: response.ok,
    // Browsers hide the status of a redirect.
    status: response.type === "opaqueredirect" ? FOUND : response.status,
    text: await response.text(),
    header: (name) => response.headers?.get(name) ?? undefined,
  };
}

/**
 * Returns a body that the platform does not resend. When a reused connection breaks, Deno resends a string body and
 * reports only the second attempt, so a write that a dying node had applied would appear to be unsent.
 */
const sentOnce = (text: string): string | Blob => ("Deno" in globalThis ? new Blob([text]) : text);
