import assert from "node:assert/strict";
import test from "node:test";
import { callCost, totalCost } from "../../main/resources/ui/cost.js";

test("an unknown cost is never shown as zero, and an estimate says so", () => {
    assert.equal(totalCost({ cost_usd: 1.25 }), "$1.25");
    assert.equal(totalCost({ cost_usd: 0, unpriced_calls: 2 }), "unknown cost");
    assert.equal(totalCost({ cost_usd: 1, estimated_calls: 1, unpriced_calls: 2 }), "$1.00 estimated + 2 calls of unknown cost");
    assert.deepEqual([callCost(undefined, "unknown"), callCost(0.5, "estimated"), callCost(undefined, "cached"), totalCost(undefined)], ["unknown cost", "$0.50 estimated", "cached", ""]);
});
