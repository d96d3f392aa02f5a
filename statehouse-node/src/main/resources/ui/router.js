/** The router. All view state is in the URL, so links and the back button work. */
import { signal } from "./signal.js";

/** This file is at ui/files/HASH/, under any path prefix of a reverse proxy. */
export const ROOT = new URL("../../", import.meta.url).pathname;

/** @typedef {{ page: string, query: Record<string, string> }} Route */

/** @returns {Route} */
function here() {
    const page = location.pathname.startsWith(ROOT) ? location.pathname.slice(ROOT.length) : "";
    return { page, query: Object.fromEntries(new URLSearchParams(location.search)) };
}

export const route = signal(here());

/** Returns the selected namespace. */
export const namespaceOf = (/** @type {Record<string, string>} */ query) => query.ns || "default";

addEventListener("popstate", () => {
    route.value = here();
});

/**
 * Returns the URL of a page, omitting undefined and empty parameters. Links within a namespace keep the selected timeline.
 *
 * @param {string} page
 * @param {Record<string, string | number | undefined>} [query]
 */
export function href(page, query = {}) {
    const { ns, timeline } = route.value.query;
    const parameters = Object.entries((query.ns || "default") === (ns || "default") ? { timeline, ...query } : query).filter(([, value]) => value !== undefined && value !== "");
    const text = new URLSearchParams(parameters.map(([name, value]) => [name, String(value)])).toString();
    return ROOT + page + (text && `?${text}`);
}

/**
 * Navigates to a URL, adding a history entry unless `addsEntry` is false.
 *
 * @param {string} address
 * @param {boolean} [addsEntry]
 */
export function navigate(address, addsEntry = true) {
    if (address === location.pathname + location.search) {
        return;
    }
    if (addsEntry) {
        history.pushState(null, "", address);
    } else {
        history.replaceState(null, "", address);
    }
    route.value = here();
}

/**
 * Changes some query parameters and keeps the others; undefined removes one.
 *
 * @param {Record<string, string | number | undefined>} changes
 * @param {boolean} [addsEntry]
 */
export const setQuery = (changes, addsEntry = true) =>
    navigate(href(route.value.page, { ...route.value.query, ...changes }), addsEntry);

/** Handles internal links without reloading the page. */
document.addEventListener("click", event => {
    const link = /** @type {Element} */ (event.target).closest?.("a");
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    if (link && isPlain && !link.target && !link.hasAttribute("download") && link.origin === location.origin) {
        event.preventDefault();
        navigate(link.pathname + link.search);
    }
});
