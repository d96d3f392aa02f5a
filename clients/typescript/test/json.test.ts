/** Values come back as they were written; what JSON cannot hold is named. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { dataBytes, dataUrl, UnserializableValue } from "../src/index.js";
import { decode, encode } from "../src/json.js";

test("only integers that a number cannot hold become bigints", () => {
  for (const text of ["9007199254740993", "[9007199254740993]", '{"a": 9007199254740993}', "[1,\n-9007199254740993]"]) {
    assert.equal(encode(decode(text), "value").text, text.replace(/\s/g, ""));
  }
  assert.deepEqual(decode("[0.5000000000000000]"), [0.5]);
});

test("integers keep every digit", () => {
  const value = {
    n: 2n ** 100n,
    small: [1, -0.5, 1e30, 2 ** 53 - 1],
    text: 'ü\u0000 "1234567890123456789" \\',
    none: undefined,
  };
  const { text } = encode(value, "value");
  assert(text.startsWith('{"n":1267650600228229401496703205376,"small":[1,-0.5,1e+30,9007199254740991],'));
  const { none, ...rest } = value;
  assert.deepEqual(decode(text), rest);
  assert.equal(decode("-9007199254740993"), -9007199254740993n);
  assert.equal(decode("1234567890.1234567890123456789"), 1234567890.1234567);
});

test("a text with millions of escapes is read, also beside a large integer", () => {
  const value = { code: '\\"\n'.repeat(2_000_000), n: 2n ** 64n };
  assert.deepEqual(decode(encode(value, "value").text), value);
});

test("a number is read as a number, however large", () => {
  const value = [1e20, -(2 ** 53), 2 ** 64, 1e21];
  assert.deepEqual(decode(encode(value, "value").text), value);
});

test("fractions can be read as text", () => {
  assert.deepEqual(decode('{"a":0.10,"b":1,"c":"0.5","d":1e2}', true), { a: "0.10", b: 1, c: "0.5", d: "1e2" });
});

test("bytes are values in the form of all clients", () => {
  const bytes = Uint8Array.from({ length: 20_000 }, (_, number) => number % 256);
  assert.equal(dataUrl(Uint8Array.of(0, 255, 16), "image/png"), "data:image/png;base64,AP8Q");
  assert.deepEqual(dataBytes(dataUrl(bytes)), bytes);
  assert.throws(() => dataUrl(bytes, "png"), /use a media type such as image\/png/);
  for (const other of ["AP8Q", "data:text/plain,hello", { a: 1 }, undefined]) {
    assert.throws(() => dataBytes(other), /does not represent bytes/);
  }
});

test("a value is written as it is at that moment, and by its toJSON", () => {
  const value = { when: new Date(0), list: [new Date(1)] };
  assert.equal(encode(value, "").text, JSON.stringify(value));
});

const itself: unknown[] = [];
itself.push(itself);
let deep: unknown = 0;
for (let level = 0; level < 100_000; level++) {
  deep = [deep];
}

for (const [value, told] of [
  [{ a: [1, { b: () => 1 }] }, "value.a[1].b is a function"],
  [{ a: Number.NaN }, "value.a is NaN"],
  [[Number.POSITIVE_INFINITY], "value[0] is Infinity"],
  [[undefined], "value[0] is undefined"],
  [undefined, "value is undefined"],
  [Promise.resolve(1), "value is a Promise, which JSON cannot represent; await it first"],
  [{ a: new Map() }, "value.a is a Map"],
  [new Uint8Array(1), "value is a Uint8Array, which JSON cannot represent; convert it with dataUrl"],
  [{ photo: Buffer.of(1) }, "value.photo is a Uint8Array, which JSON cannot represent; convert it with dataUrl"],
  [[new Date("never")], "value[0] is an invalid Date"],
  [itself, "value[0] contains itself"],
  [deep, "value is nested too deeply"],
] as const) {
  test(`what JSON cannot hold is named by its place: ${told}`, () => {
    assert.throws(
      () => encode(value, "value"),
      (error) => error instanceof UnserializableValue && error.message.startsWith(told),
    );
  });
}
