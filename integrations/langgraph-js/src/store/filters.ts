/** Evaluates the filters of store searches and namespace listings. */

import type { MatchCondition } from "@langchain/langgraph-checkpoint";
import { textOf } from "../common/codec.js";

/** Whether a field matches a condition, which is a value or an object of operators such as `{ $gte: 4 }`. */
export function matches(value: unknown, condition: unknown): boolean {
  const operators = typeof condition === "object" && condition !== null ? Object.entries(condition) : [];
  if (operators.length === 0 || !operators.every(([name]) => name.startsWith("$"))) {
    return equals(value, condition);
  }
  return operators.every(([name, operand]) => applies(name, value, operand));
}

/** Whether a namespace has the prefix or suffix, in which `*` matches any label. */
export function fits(namespace: readonly string[], { matchType, path }: MatchCondition): boolean {
  const start = matchType === "prefix" ? 0 : namespace.length - path.length;
  return path.length <= namespace.length && path.every((label, index) => label === "*" || label === namespace[start + index]);
}

function applies(operator: string, value: unknown, operand: unknown): boolean {
  switch (operator) {
    case "$eq":
      return equals(value, operand);
    case "$ne":
      return !equals(value, operand);
    case "$gt":
      return compare(value, operand) > 0;
    case "$gte":
      return compare(value, operand) >= 0;
    case "$lt":
      return compare(value, operand) < 0;
    case "$lte":
      return compare(value, operand) <= 0;
    case "$in":
      return Array.isArray(operand) && operand.some((one) => equals(value, one));
    case "$nin":
      return !applies("$in", value, operand);
    default:
      throw new Error(`unknown filter operator ${operator}; use $eq, $ne, $gt, $gte, $lt, $lte, $in or $nin`);
  }
}

const equals = (one: unknown, other: unknown): boolean => textOf(one) === textOf(other);

/** Compares as numbers, like `InMemoryStore`, but as text if both are strings and one is not numeric. NaN means unordered. */
function compare(value: unknown, operand: unknown): number {
  const limit = operand instanceof Date && typeof value === "string" ? operand.toJSON() : operand;
  const [one, other] = [Number(value), Number(limit)];
  if (typeof value === "string" && typeof limit === "string" && (Number.isNaN(one) || Number.isNaN(other))) {
    return Number(value > limit) - Number(value < limit);
  }
  return one === other ? 0 : one - other;
}
