/** Erasing a session. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Statehouse } from "statehouse-client";
import { forgetSession, forgetUser } from "../src/forget.js";
import { config, Gateway } from "./gateway.js";

test("a forgotten session leaves no message, tool call or name", async () => {
  const { addresses, namespace } = config();
  const gateway = new Gateway({ addresses, namespace });
  for (const name of ["erased", "kept"]) {
    const session = { sessionId: `@${name}-id`, sessionKey: `${name}-key` };
    await gateway.call({ toolName: "pay", params: { note: `${name}-note` } }, session);
    await gateway.engine.commitTurn({ ...session, advancementKey: "1", messages: [{ role: "user", content: `${name}-text` }] });
  }
  const { erasures } = new Statehouse({ addresses, namespace });

  await forgetSession(new Statehouse(config()), "@erased-id", { reason: "test", namespace });

  for (const part of ["id", "key", "note", "text"]) {
    assert.equal((await erasures.find(`erased-${part}`).next()).value, undefined);
    assert.notEqual((await erasures.find(`kept-${part}`).next()).value, undefined);
  }
});

test("a forgotten user leaves no session", async () => {
  const [client, { addresses, namespace }] = [new Statehouse(config()), config()];
  const gateway = new Gateway({ addresses, namespace });
  for (const name of ["erased", "kept"]) {
    await client.execute("events.record", { session_id: `${name}-id`, create: { labels: { user: `${name}-text` } } });
    await gateway.call({ toolName: "pay", params: { note: `${name}-text` } }, { sessionId: `${name}-id` });
  }

  await forgetUser(client, "erased-text", { reason: "test", namespace });

  for (const { erasures } of [client, client.with({ namespace })]) {
    assert.equal((await erasures.find("erased-").next()).value, undefined);
    assert.notEqual((await erasures.find("kept-text").next()).value, undefined);
  }
});
