import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { brief, printable, parseResponse, parseValue, scalar } from "../../main/resources/ui/json.js";
import { random, randomValue, textOf } from "./values.js";

test("every digit and the order of members stay", () => {
    for (const text of ["9007199254740993", "129.90", "-0.0", "1e400", '{"b":1,"a":2,"10":3,"2":4}', '[1,2.50,"x",null,true]']) {
        assert.equal(textOf(parseValue(text)), text);
    }
});

test("random values come back as they were written", () => {
    const next = random(811);
    for (let i = 0; i < 500; i++) {
        const text = textOf(randomValue(next, 4));
        assert.equal(textOf(parseValue(text)), text);
    }
});

test("a name such as __proto__ is a member like any other", () => {
    assert.equal(textOf(parseValue('{"__proto__":{"a":1}}')), '{"__proto__":{"a":1}}');
    const response = parseResponse('{"__proto__":{"isAdmin":true}}');
    assert.equal(response.isAdmin, undefined);
    assert.equal({}.isAdmin, undefined);
});

test("values in an answer stay text, and nothing in them is taken for a field", () => {
    const response = parseResponse('{"json": {"a":"}]\\"", "b":[1.10]} ,"version":"7","more":[{"json":null},{"json":"x"}]}\n');
    assert.equal(response.json, '{"a":"}]\\"", "b":[1.10]}');
    assert.equal(response.version, "7");
    assert.deepEqual(
        response.more.map(one => one.json),
        ["null", '"x"'],
    );
});

test("what is no JSON is refused with its place", () => {
    for (const text of ["", "{", "[1,]", '{"a"}', '"x', "1 2", "nul"]) {
        assert.throws(() => parseValue(text), SyntaxError, text);
    }
});

test("all programs show text alike", () => {
    const cases = readFileSync(new URL("../../../../proto/src/test/resources/printable.tsv", import.meta.url), "utf8");
    for (const line of cases.split("\n").filter(one => one !== "" && !one.startsWith("#"))) {
        const [failure = "", shown = ""] = line.split("\t");
        const text = failure.replace(/\\u([0-9a-f]{4})/g, (_, number) => String.fromCharCode(Number.parseInt(number, 16)));
        assert.equal(printable(text), shown === "=" ? text : shown, failure);
    }
});

test("text that hides or reorders is shown as escapes", () => {
    assert.equal(printable("a\u202eb\u200bc\u0007\n"), "a\\u202eb\\u200bc\\u0007\\u000a");
    assert.equal(printable("Grüße 👩‍💻 日本"), "Grüße 👩‍💻 日本");
    assert.equal(printable("a\u200db\ud800\u{e0041}"), "a\\u200db\\ud800\\udb40\\udc41");
    assert.equal(scalar("<img onerror=alert(1)>"), '"<img onerror=alert(1)>"');
});

test("a long value is cut and not read to its end", () => {
    const items = Array.from({ length: 100_000 }, (_, index) => index);
    assert.ok(brief(items, 50).length <= 51);
    assert.ok(brief(items, 50).endsWith("…"));
});
