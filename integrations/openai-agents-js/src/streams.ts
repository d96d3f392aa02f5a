/** Delays the end of a streamed result until its run has been released. */

/** The methods with which the SDK's run loop ends a streamed result. */
interface Endings {
  _done(): void;
  _raiseError(error: unknown, options?: unknown): void;
  _getStreamLoopPromise(): Promise<void> | undefined;
  readonly error: unknown;
}

/**
 * Calls `onDone` or `onError` when the run loop ends, even if nobody reads the stream. The stream and `completed` wait for
 * that call, and report its error instead of the loop's.
 */
export function whenStreamEnds(result: object, onDone: () => Promise<void>, onError: (error: unknown) => Promise<never>): void {
  const stream = result as Endings;
  const [done, raise] = [stream._done.bind(stream), stream._raiseError.bind(stream)];
  let ending: Promise<void> | undefined;
  stream._done = () => {
    ending ??= onDone();
    ending.then(done, raise);
  };
  stream._raiseError = (error, options) => {
    ending ??= onError(error);
    ending.then(
      () => raise(error, options),
      (reported: unknown) => raise(reported, options),
    );
  };
  // The loop may have ended before these methods were replaced, and has then reported to the consumer itself.
  stream._getStreamLoopPromise()?.then(() => {
    ending ??= stream.error ? onError(stream.error) : onDone();
    ending.catch(() => undefined);
  });
}
