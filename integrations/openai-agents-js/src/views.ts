/** Makes an object that stands in for an agent. */

import { Agent } from "@openai/agents";

/** The members that the recorded agent has for itself. */
const SEPARATE = ["model", "tools", "handoffs", "inputGuardrails"];
/** The methods that derive other objects from the recorded agent. */
const DERIVING = ["constructor", "clone", "asTool"];

/**
 * Returns an agent with the class, the listeners and the state of another. The methods of a subclass run on the original,
 * which alone has its private fields.
 */
export function viewOf<T extends object>(original: T): T {
  const view: T = Object.assign(Object.create(Object.getPrototypeOf(original)), original);
  const share = (name: string, enumerable: boolean): void => {
    const get = (): unknown => Reflect.get(original, name);
    Object.defineProperty(view, name, {
      get,
      set: (value) => Reflect.set(original, name, value),
      enumerable,
      configurable: true,
    });
  };
  for (let layer = original; layer instanceof Agent; layer = Object.getPrototypeOf(layer)) {
    for (const [name, { value, enumerable = false }] of Object.entries(Object.getOwnPropertyDescriptors<object>(layer))) {
      const isMethod = typeof value === "function" && (layer !== original || name in Agent.prototype);
      if ([...SEPARATE, ...DERIVING].includes(name) || (layer !== original && Object.hasOwn(view, name))) {
        continue;
      }
      if (isMethod) {
        Object.defineProperty(view, name, { value: value.bind(original), writable: true, configurable: true });
      } else {
        share(name, enumerable);
      }
    }
  }
  return view;
}
