import assert from "node:assert/strict";
import test from "node:test";
import { callCost, money, rounded, totalCost } from "../../main/resources/ui/cost.js";

test("an unknown cost is never shown as zero, and an estimate says so", () => {
    assert.equal(totalCost({ cost_usd: 1.25 }), "$1.25");
    assert.equal(totalCost({ cost_usd: 0, unpriced_calls: 2 }), "unknown cost");
    assert.equal(totalCost({ cost_usd: 1, estimated_calls: 1, unpriced_calls: 2 }), "$1.00 estimated + 2 calls of unknown cost");
    assert.deepEqual([callCost(undefined, "unknown"), callCost(0.5, "estimated"), callCost(undefined, "cached"), totalCost(undefined)], ["unknown cost", "$0.50 estimated", "cached", ""]);
});

test("money keeps its digits, but not floating-point noise", () => {
    assert.deepEqual([0, 1250, 0.0031, 1e-7, 0.1 + 0.2, "9007199254740993.10", null].map(money), ["$0.00", "$1,250.00", "$0.0031", "$0.0000001", "$0.30", "$9,007,199,254,740,993.10", "unknown cost"]);
});

test("headline amounts are rounded, but never to zero", () => {
    assert.deepEqual([0, 1200.7031, 0.126, 0.003141, 1e-7].map(rounded), ["$0.00", "$1,200.70", "$0.13", "$0.0031", "$0.0000001"]);
});

test("an estimate is shown apart from the priced cost", () => {
    assert.equal(totalCost({ cost_usd: 0.51234, estimated_usd: 0.5, estimated_calls: 1 }), "$0.012 + $0.50 estimated");
    assert.equal(totalCost({ cost_usd: 0.5, estimated_usd: 0.5, estimated_calls: 1 }), "$0.50 estimated");
    assert.equal(totalCost({ cost_usd: 100000.3, estimated_usd: 100000.1, estimated_calls: 1 }, money), "$0.20 + $100,000.10 estimated");
});
