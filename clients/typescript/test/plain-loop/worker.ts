/** Sends the message in its argument to the recorded loop, or without one serves a run and prints its answer. */

import { answer, house } from "./recorded.js";

const [text, stop] = [process.argv[2], new AbortController()];
const end = (_run: unknown, outcome: unknown): void => {
  console.log(outcome);
  stop.abort();
};
await (text
  ? answer(text).catch(({ name }) => console.log(name))
  : house.serve({ signal: stop.signal, onResult: end, onError: end }));
