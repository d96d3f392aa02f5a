// A support agent that is independent of any framework: a scripted model, a lookup, and refunds that are appended to a file.
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { NOT_DONE } from "../../../clients/typescript/dist/esm/runs.js";

export const payments = (bank) => (existsSync(bank) ? readFileSync(bank, "utf8").trim().split("\n") : []);

/** Returns what a binding's `build` takes. `at` is called with each point that the run passes, and may throw. */
export function shop(
  db,
  bank,
  { guard = {}, at = () => undefined, instructions = "Be kind.", description = "Pays.", ...more } = {},
) {
  const reconcile = ({ order }) => (payments(bank).some((line) => line.startsWith(`${order} `)) ? "paid" : NOT_DONE);
  return {
    db,
    instructions,
    options: { guards: { refund: { reconcile, claimMs: 1500, ...guard } }, price: () => "0.01", ...more },
    /** Like a real model, it makes new call ids. `results` are those of the tools since the user's message. */
    async plan(order, results) {
      await at(`model ${results.length}`);
      const id = `call_${randomUUID()}`;
      const lookup = { id, name: "lookup", args: { order } };
      return [lookup, { id, name: "refund", args: { order, amount: Number(results[0]) } }][results.length] ?? results.at(-1);
    },
    tools: {
      lookup: { description: "Finds a price.", run: async ({ order }) => String((await db.get("shop", order)).value ?? 41) },
      refund: {
        description,
        async run({ order, amount }) {
          appendFileSync(bank, `${order} ${amount}\n`);
          await at("paid");
          return "paid";
        },
      },
    },
  };
}
