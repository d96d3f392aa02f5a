/** Shared hooks: data loading, the clock, element size and keyboard shortcuts. */
import { ApiError, backoffMs, isLeaderless, query, read } from "./api.js";
import { route } from "./router.js";
import { signal } from "./signal.js";
import { token } from "./token.js";
import { useEffect, useLayoutEffect, useRef, useState } from "./vendor/preact.js";

/**
 * The state of a request. The previous data stays available while the next request is in flight.
 *
 * @typedef {object} RequestState
 * @property {any} data undefined until the first response
 * @property {ApiError | null} problem
 * @property {boolean} isLoading
 * @property {boolean} isCurrent whether the data belongs to the current request
 * @property {boolean} isStale whether the request has changed since the last response
 * @property {number} retryAt the time of the next retry; 0 if there is none
 * @property {() => void} retry
 */

/** Transient errors, which are retried. */
export const TEMPORARY = new Set(["UNREACHABLE", "OVERLOADED", "NOT_READY", "NOT_LEADER", "RENEWED"]);

/** Permanent errors, which are not retried. */
export const REFUSED = /DENIED|UNAUTHENTICATED|INVALID|LIMIT/;

/** A request key that postpones the request and keeps the previous data. */
export const WAIT = "…";

/**
 * Loads data, and reloads it when the key, the timeline or the token changes, or periodically.
 *
 * @param {string} requestKey identifies the request; empty to load nothing
 * @param {(signal: AbortSignal) => Promise<any>} load
 * @param {number} [everyMs] the polling interval; 0 to load once
 * @returns {RequestState}
 */
export function useRequest(requestKey, load, everyMs = 0) {
    const { timeline } = route.value.query;
    const key = timeline && requestKey && requestKey !== WAIT ? `${timeline} ${requestKey}` : requestKey;
    const [state, setState] = useState({ key: "", data: /** @type {any} */ (undefined), problem: /** @type {ApiError | null} */ (null), isLoading: false, retryAt: 0 });
    const [retries, setRetries] = useState(0);
    const failures = useRef(0);
    const who = token.value;
    // A plain effect would delay each request of a chain until the next frame is painted.
    useLayoutEffect(() => {
        if (key === WAIT) {
            return undefined;
        }
        if (!key) {
            setState({ key, data: undefined, problem: null, isLoading: false, retryAt: 0 });
            return undefined;
        }
        const abort = new AbortController();
        /** @type {ReturnType<typeof setTimeout> | undefined} */
        let timer;
        const again = (/** @type {number} */ ms) => {
            timer = setTimeout(() => (document.hidden ? again(1_000) : setRetries(count => count + 1)), ms);
        };
        setState(before => ({ ...before, isLoading: true }));
        load(abort.signal).then(
            data => {
                failures.current = 0;
                setState({ key, data, problem: null, isLoading: false, retryAt: 0 });
                if (everyMs > 0) {
                    again(everyMs);
                }
            },
            problem => {
                if (abort.signal.aborted) {
                    return;
                }
                const failure = problem instanceof ApiError ? problem : new ApiError("FAULT", String(problem?.message ?? problem));
                const pause = Number(failure.details.retry_after_ms) || backoffMs(failures.current++);
                // Polling continues after unexpected errors too, or a page that is left open would go stale.
                const willRetry = TEMPORARY.has(failure.kind) || (everyMs > 0 && !REFUSED.test(failure.kind));
                setState(before => ({
                    key: failure.kind === "UNREACHABLE" ? before.key : key,
                    data: before.key === key || failure.kind === "UNREACHABLE" ? before.data : undefined,
                    problem: failure,
                    isLoading: false,
                    retryAt: willRetry ? Date.now() + pause : 0,
                }));
                if (willRetry) {
                    again(pause);
                }
            },
        );
        return () => {
            abort.abort();
            clearTimeout(timer);
        };
    }, [key, retries, who, isLeaderless.value]);
    const isStale = state.key !== key;
    return { ...state, isStale, isCurrent: !isStale && state.data !== undefined, retry: () => setRetries(count => count + 1) };
}

/**
 * Loads the response of a read RPC.
 *
 * @param {import("./api.js").Call} name
 * @param {object | null} request null to load nothing
 * @param {number} [everyMs]
 */
export const useCall = (name, request, everyMs) =>
    useRequest(request ? name + JSON.stringify(request) : "", signal => read(name, request, signal), everyMs);

/**
 * Loads the result of an agent-layer query.
 *
 * @param {string} namespace
 * @param {string} method
 * @param {object | null} params null to load nothing
 * @param {number} [everyMs]
 */
export const useQuery = (namespace, method, params, everyMs) =>
    useRequest(
        params ? JSON.stringify([namespace, method, params]) : "",
        signal => query(namespace, method, params ?? {}, signal),
        everyMs,
    );

/**
 * Loads a commit histogram, and reloads it when a later commit is known.
 *
 * @param {object | null} request null to load nothing
 * @param {number} newest the latest known commit
 */
export function useActivity(request, newest) {
    const [seen, setSeen] = useState(0);
    const response = useRequest(request ? JSON.stringify([request, seen]) : "", signal => read("activity", request, signal));
    const readTs = response.isCurrent ? Number(response.data.readTs) : Infinity;
    useEffect(() => {
        if (newest > readTs) {
            setSeen(newest);
        }
    }, [newest, readTs]);
    return response;
}

const DEBOUNCE_MS = 150;

/** Returns a text once it has stopped changing. */
export function useDebounced(/** @type {string} */ text) {
    const [settled, setSettled] = useState(text);
    useEffect(() => {
        const timer = setTimeout(() => setSettled(text), DEBOUNCE_MS);
        return () => clearTimeout(timer);
    }, [text]);
    return settled;
}

/** The current time, updated every second. */
export const now = signal(Date.now());
setInterval(() => {
    if (!document.hidden) {
        now.value = Date.now();
    }
}, 1_000);

/**
 * Tracks the size of an element.
 *
 * @returns {[{ current: any }, { width: number, height: number }]}
 */
export function useSize() {
    const ref = useRef(null);
    const [size, setSize] = useState({ width: 0, height: 0 });
    useLayoutEffect(() => {
        const element = /** @type {Element} */ (/** @type {unknown} */ (ref.current));
        const measure = () => {
            const { width, height } = element.getBoundingClientRect();
            setSize(before => (before.width === width && before.height === height ? before : { width, height }));
        };
        measure();
        const observer = new ResizeObserver(measure);
        observer.observe(element);
        return () => observer.disconnect();
    }, []);
    return [ref, size];
}

/** Keyboard shortcuts with their descriptions. The most recently bound ones take precedence. */
/** @typedef {Record<string, { description: string, run: (event: KeyboardEvent) => void }>} Keys */

/** @type {import("./signal.js").Signal<Keys[]>} */
export const bound = signal([]);

/**
 * Binds keyboard shortcuts while the component is mounted.
 *
 * @param {Keys} keys
 */
export function useKeys(keys) {
    const latest = useRef(keys);
    latest.current = keys;
    useEffect(() => {
        /** @type {Keys} */
        const own = Object.fromEntries(
            Object.entries(keys).map(([key, { description }]) => [key, { description, run: event => latest.current[key]?.run(event) }]),
        );
        bound.value = [own, ...bound.peek()];
        return () => {
            bound.value = bound.peek().filter(other => other !== own);
        };
    }, [Object.keys(keys).join()]);
}

addEventListener("keydown", event => {
    const target = /** @type {HTMLElement} */ (event.target);
    const isTyping = target.matches?.("input, textarea, select, dialog, dialog *");
    const isPressing = target.matches?.("button, a, summary") && (event.key === " " || event.key === "Enter");
    if (isTyping || isPressing || event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) {
        return;
    }
    const key = event.shiftKey && event.key.length > 1 ? `Shift+${event.key}` : event.key;
    const found = bound.value.find(keys => keys[key]);
    if (found) {
        event.preventDefault();
        found[key].run(event);
    }
});
