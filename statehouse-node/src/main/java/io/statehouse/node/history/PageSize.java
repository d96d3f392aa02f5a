package io.statehouse.node.history;

import io.statehouse.statemachine.journal.JournalPage;

/**
 * An adaptive page size for reading history. Pages start small because each is delivered whole, and double while the
 * filter discards some of their events.
 */
final class PageSize {
    static final int ROWS_MAX = 512;
    static final long BYTES_MIN = 32 << 10;
    static final long BYTES_MAX = 256 << 10;

    private int rows;
    private long bytes = BYTES_MIN;

    /**
     * Creates a page size.
     *
     * @param rows the rows of the first page, at most {@link #ROWS_MAX}
     */
    PageSize(int rows) {
        this.rows = rows;
    }

    int rows() {
        return rows;
    }

    /** Returns a soft limit: a page contains at least one event, however large. */
    long bytes() {
        return bytes;
    }

    /**
     * Adjusts the size after a page was read.
     *
     * @param matching the number of its events that matched
     * @param wanted the number of events that are still wanted
     */
    void follow(JournalPage page, int matching, long wanted) {
        if (matching > 0 && matching == page.events().size()) {
            rows = Math.clamp(wanted, 1, rows);
            bytes = BYTES_MIN;
        } else if (page.next() != null) {
            rows = Math.min(2 * rows, ROWS_MAX);
            bytes = Math.min(2 * bytes, BYTES_MAX);
        }
    }
}
