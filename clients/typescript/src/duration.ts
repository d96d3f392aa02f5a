/** Parses durations with the same grammar as the Java and Python clients. */

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|millis|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, 1000],
  [/^(m|mins?|minutes?)$/i, 60_000],
  [/^(h|hrs?|hours?)$/i, HOUR],
  [/^(d|days?)$/i, DAY],
  [/^(w|wks?|weeks?)$/i, 7 * DAY],
  [/^(mos?|months?)$/i, 30 * DAY],
  [/^(y|yrs?|years?)$/i, 365 * DAY],
];
const PART = /(\d[\d_]*(?:[.,]\d+)?|\.\d+)\s*([a-z]+|$)\s*/giy;

/**
 * Parses a duration such as `10` (seconds), `500ms` or `1h30m` into milliseconds. Returns NaN for any other text.
 *
 * @param name the setting, for the error message
 * @throws TypeError if the text is ambiguous, such as `6M` or `2,5`
 */
export function durationMs(name: string, text: string): number {
  const plain = Number(text.replaceAll("_", ""));
  if (!Number.isNaN(plain)) {
    return plain * 1000;
  }
  const ambiguous = (first: string, second: string): TypeError =>
    new TypeError(`${name}: '${text}' is ambiguous: write ${first} or ${second}`);
  let [total, previous, length] = [0, Number.POSITIVE_INFINITY, 0];
  for (const [part, number = "", word = ""] of text.matchAll(PART)) {
    if (word === "M" && previous !== HOUR) {
      const spelled = (unit: string): string => text.slice(0, length) + text.slice(length).replace("M", unit);
      throw ambiguous(`${spelled("mo")} for months`, `${spelled("m")} for minutes`);
    }
    if (number.includes(",")) {
      throw ambiguous(text.replace(",", "."), text.replace(",", ""));
    }
    const unit = UNITS.find(([words]) => words.test(word))?.[1] ?? Number.NaN;
    total += unit < previous ? Number(number.replaceAll("_", "")) * unit : Number.NaN;
    previous = unit;
    length += part.length;
  }
  return length === text.length ? total : Number.NaN;
}
