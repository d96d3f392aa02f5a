/** Erasing a session. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Statehouse } from "statehouse-client";
import { StatehouseSession } from "../src/index.js";
import { options, said } from "./common.js";

test("a forgotten session leaves no item, event or name, and can be used again", async () => {
  const [client, { namespace }] = [new Statehouse(options()), options()];
  const open = (sessionId: string) => new StatehouseSession({ client, namespace, sessionId });
  for (const name of ["erased", "kept"]) {
    await open(`${name}-id`).addItems(said(`${name}-text`));
    const events = [{ key: "k", type: "user_message", payload: { text: `${name}-text` } }];
    await client.execute("events.record", { session_id: `${name}-id`, create: {}, events });
  }
  const session = open("erased-id");

  await session.forget({ reason: "test" });

  for (const { erasures } of [client, client.with({ namespace })]) {
    for (const part of ["id", "text"]) {
      assert.equal((await erasures.find(`erased-${part}`).next()).value, undefined);
      assert.notEqual((await erasures.find(`kept-${part}`).next()).value, undefined);
    }
  }
  await session.addItems(said("again"));
  assert.deepEqual(await session.getItems(), said("again"));
});

test("a forgotten user leaves no session", async () => {
  const [client, { namespace }] = [new Statehouse(options()), options()];
  for (const name of ["erased", "kept"]) {
    await client.execute("events.record", { session_id: `${name}-id`, create: { labels: { user: `${name}-text` } } });
    await new StatehouseSession({ client, namespace, sessionId: `${name}-id` }).addItems(said(`${name}-text`));
  }

  await StatehouseSession.forgetUser("erased-text", { client, namespace, reason: "test" });

  for (const { erasures } of [client, client.with({ namespace })]) {
    assert.equal((await erasures.find("erased-").next()).value, undefined);
    assert.notEqual((await erasures.find("kept-text").next()).value, undefined);
  }
});
