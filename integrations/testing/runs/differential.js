// Runs generated agents without a recorder, with one, and with one whose node is down. All three must behave alike.
// STATEHOUSE_TEST_SEED is the first seed, and STATEHOUSE_TEST_EXAMPLES the number of agents.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { testClient } from "../../../clients/typescript/dist/esm/testing.js";
import { PRICE } from "./model-server.js";
import { RESERVE, recordedTrial, trial, usd } from "./trial.js";

const FIRST = Number(process.env.STATEHOUSE_TEST_SEED ?? 1);
const EXAMPLES = Number(process.env.STATEHOUSE_TEST_EXAMPLES ?? 12);
const MCP = { command: process.execPath, args: [fileURLToPath(new URL("mcp-server.js", import.meta.url))] };

function explode() {
  throw new Error("not readable");
}

/** The unusual values that tools return. */
export const VALUES = {
  nothing: () => undefined,
  empty: () => "",
  text: () => "\u0000 \ud800 😀",
  numbers: () => [Number.NaN, -0, 1e300],
  bigint: () => ({ id: 2n ** 70n }),
  builtins: () => ({ date: new Date(0), map: new Map([[1, 2]]), bytes: Uint8Array.of(0, 255), "@message": Symbol.iterator }),
  deep: () => Array.from({ length: 300 }).reduce((inner) => [inner], 0),
  getter: () => Object.defineProperty({}, "lazy", { get: explode, enumerable: true }),
  json: () => ({ toJSON: explode }),
  cyclic() {
    const nodes = [{}, {}, {}];
    return nodes.map((node) => Object.assign(node, { nodes }));
  },
};

function generate(seed) {
  let draws = 0;
  const pick = (...choices) => choices[createHash("sha256").update(`${seed}/${draws++}`).digest()[0] % choices.length];
  const look = () => ["look", { pin: pick(...Object.keys(VALUES)) }];
  const call = () =>
    pick(
      look(),
      look(),
      ["fail"],
      ["ask"],
      ["delegate"],
      ["work"],
      ["remote"],
      ["remote", { pin: "wrong" }],
      pick(["missing"], ["look", '{"pin":'], ["look", { pin: 1 }]),
    );
  const step = () =>
    pick(
      { calls: [call()] },
      { calls: [call()] },
      { calls: [call()] },
      { calls: [look(), call()] },
      pick({ status: 503 }, { status: 500 }, { status: 400 }, { drop: true }),
    );
  const valid = { text: '{"count":3}' };
  const last = pick(
    valid,
    valid,
    valid,
    { text: '{"count":"many"}' },
    { text: "", finish: "length" },
    { cut: true },
    { abort: true },
  );
  const flags = [
    "isStream",
    "isStructured",
    "hasRetries",
    "hasFallback",
    "hasGuard",
    "isVariant",
    "hasSummarizer",
    "hasGuardrail",
  ];
  return { script: [step(), step(), step(), last], ...Object.fromEntries(flags.map((name) => [name, pick(true, false)])) };
}

/** Parallel tools may end in any order, so the chunks of an agent that has them are compared as a set. */
function observed({ output, error, chunks, requests }, { script }) {
  const show = (value) =>
    inspect(value, { depth: 8, breakLength: Number.POSITIVE_INFINITY }).replace(/127\.0\.0\.1:\d+|(\\n|\n) +at [^\n\\]*/g, "");
  const shown = chunks.map(show);
  return {
    output: show(output),
    error: error && show([error.constructor.name, error.message]),
    chunks: script.some(({ calls }) => calls?.length > 1) ? shown.sort() : shown,
    requests: requests.map(show),
  };
}

/** Returns a client whose node closes every connection. */
export async function downClient(t) {
  const node = createServer((socket) => socket.destroy());
  await once(node.listen(0, "127.0.0.1"), "listening");
  t.after(() => node.close());
  return testClient({ addresses: `127.0.0.1:${node.address().port}`, timeoutMs: 30 });
}

export function testDifferential(name, binding) {
  test(`${name}: generated agents behave as without recording, and are charged their bill`, async (t) => {
    const [mcp, down] = [await binding.connect(MCP), await downClient(t)];
    t.after(() => mcp.close());
    for (let seed = FIRST; seed < FIRST + EXAMPLES; seed++) {
      const agent = generate(seed);
      await t.test(`seed ${seed}`, async () => {
        const features = { ...agent, mcp, value: (pin) => VALUES[pin]() };
        const options = { guards: agent.hasGuard ? { refund: { approval: true } } : {} };
        const expected = { agent, ...observed(await trial(binding, features), agent) };
        assert.notEqual(expected.requests.length, 0, expected.error);
        const recorded = await recordedTrial(binding, features, options);
        assert.deepEqual({ agent, ...observed(recorded, agent) }, expected);
        const offline = await trial(binding, features, new binding.Recorder(down, "support", options));
        assert.deepEqual({ agent, ...observed(offline, agent) }, expected);

        const estimates = recorded.events.filter(({ extra }) => extra.cost_basis === "estimated").length;
        const bill = usd(recorded.billed * PRICE);
        assert.ok(recorded.spent >= bill && recorded.spent <= usd(bill + estimates * RESERVE), `${recorded.spent} for ${bill}`);
        assert.ok(!recorded.events.some(({ type }) => type === "gap"));
      });
    }
  });
}
