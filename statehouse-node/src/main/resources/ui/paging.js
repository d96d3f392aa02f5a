/** Helpers for paged lists. */

/** The most pages that are read in search of a non-empty one. */
export const PAGES_MAX = 10;

/**
 * Returns the first non-empty page, or else the last page read.
 *
 * @template T
 * @param {(from: string | undefined) => Promise<{ items: T[], next?: string | null }>} read
 * @param {string | undefined} from the cursor of the first page
 */
export async function filledPage(read, from) {
    let page = await read(from);
    for (let pages = 1; pages < PAGES_MAX && page.items.length === 0 && page.next; pages++) {
        page = await read(page.next);
    }
    return page;
}

/**
 * Returns the number of the first item on the page that contains `item`. Numbers start at 1.
 *
 * @param {number} item
 * @param {number} size
 */
export const firstOnPage = (item, size) => item - ((item - 1) % size);

/**
 * Keeps at least `least` of the newest rows, without splitting a commit.
 *
 * @template {{ at: string }} Row
 * @param {Row[]} rows oldest first
 * @param {number} least
 */
export function newestRows(rows, least) {
    let from = Math.max(0, rows.length - least);
    while (from > 0 && rows[from - 1].at === rows[from].at) {
        from--;
    }
    return from > 0 ? rows.slice(from) : rows;
}
