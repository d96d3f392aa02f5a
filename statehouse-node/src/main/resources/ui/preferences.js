/** Display preferences, kept in local storage. */
import { signal } from "./signal.js";

/** The time zone for display. */
export const zone = signal(/** @type {import("./time.js").Zone} */ (localStorage.getItem("zone") === "local" ? "local" : "UTC"));

export const theme = signal(localStorage.getItem("theme") ?? "");

const darkScheme = matchMedia("(prefers-color-scheme: dark)");

export const prefersDark = signal(darkScheme.matches);

darkScheme.addEventListener("change", () => {
    prefersDark.value = darkScheme.matches;
});

export function switchTheme() {
    const isDark = theme.value ? theme.value === "dark" : prefersDark.value;
    theme.value = isDark ? "light" : "dark";
    localStorage.setItem("theme", theme.value);
}

export function switchZone() {
    zone.value = zone.value === "UTC" ? "local" : "UTC";
    localStorage.setItem("zone", zone.value);
}

/** The style sheet's breakpoint. */
const narrowScreen = matchMedia("(max-width: 900px)");

export const isNarrow = signal(narrowScreen.matches);

narrowScreen.addEventListener("change", () => {
    isNarrow.value = narrowScreen.matches;
});
