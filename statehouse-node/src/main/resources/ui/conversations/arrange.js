/** Arranges recorded steps for reading: each run begins with the user's message, and its internal model calls are marked. */

/** @typedef {import("./steps.js").Step} Step */
/** @typedef {import("./messages.js").Part} Part */

const textOf = (/** @type {Part[]} */ parts) => parts.map(part => (part.type === "text" ? part.text : "")).join("");

/**
 * Marks the calls that a graph makes for its own purposes, as a router does. A node that uses tools is an agent, and the
 * last response before a question or the end may be for the user.
 *
 * @param {Step[]} steps those of one run, outside its tools
 */
function markInternal(steps) {
    const tools = new Set(steps.filter(({ role }) => role === "tool").map(({ name }) => name));
    const agents = new Set(steps.filter(({ parts }) => parts.some(part => part.type === "call" && tools.has(part.name))).map(({ node }) => node));
    /** @type {Step | undefined} */
    let answer;
    for (const step of steps.toReversed()) {
        if (step.role === "question") {
            answer = undefined;
        } else if (step.role === "assistant" && step.node && !step.isInternal) {
            answer ??= step;
            step.isInternal = step.node !== answer.node && !agents.has(step.node);
        }
    }
}

/**
 * Returns the steps with the user's messages, and marks the prompts that nodes have written or repeated.
 *
 * @param {Step[]} steps those of one run, outside its tools
 * @param {Part[][]} given
 */
function userSteps(steps, given) {
    const all = steps.filter(({ role }) => role === "user");
    const texts = given.map(textOf);
    const spoken = all.filter(step => !step.node || given.length === 0 || texts.includes(textOf(step.parts)));
    // The messages of one request are consecutive events.
    const first = spoken.filter((step, index) => step.id === spoken[0].id + index);
    for (const step of all.filter(one => one.node && !first.includes(one))) {
        step.isInternal = given.length > 0 || first.some(one => textOf(one.parts) === textOf(step.parts));
    }
    return first;
}

/**
 * Returns copies of the steps. An input that no event holds gets a step with a negative id and no `refs`.
 *
 * @param {Step[]} recorded
 * @param {{ id: string, status: string, started_at: string, given?: Part[][] }[]} runs oldest first
 * @returns {Step[]}
 */
export function arranged(recorded, runs) {
    const steps = recorded.map(step => ({ ...step }));
    // An aside that precedes its run's first request may not name the run.
    for (let index = steps.length - 2; index >= 0; index--) {
        steps[index].run ||= steps[index].isInternal ? steps[index + 1].run : "";
    }
    /** @type {Map<Step | undefined, Step[]>} */
    const before = new Map();
    /** @type {Step | undefined} */
    let next;
    for (const [index, run] of [...runs.entries()].toReversed()) {
        const own = steps.filter(step => step.run === run.id);
        const outer = own.filter(step => !step.isNested);
        const given = run.given?.length ? run.given : (outer.find(step => step.given?.length)?.given ?? []);
        const opening = userSteps(outer, given);
        if (opening.length === 0 && (given.length > 0 || (own.length === 0 && run.status !== "completed"))) {
            opening.push({ id: -index - 1, lastId: -index - 1, role: "user", parts: given.at(-1) ?? [], ms: Date.parse(run.started_at), refs: [], run: run.id });
        }
        markInternal(outer);
        const responses = outer.filter(step => step.role === "assistant" && step.node);
        if (run.status === "completed" && responses.length > 0 && responses.every(step => step.isInternal)) {
            responses[responses.length - 1].isInternal = false;
        }
        next = own[0] ?? next;
        opening.forEach(step => Object.assign(step, { node: "", ms: Math.min(step.ms, own[0]?.ms ?? Infinity) }));
        before.set(next, [...opening, ...(before.get(next) ?? [])]);
    }
    return [...new Set([...steps.flatMap(step => [...(before.get(step) ?? []), step]), ...(before.get(undefined) ?? [])])];
}
