package io.statehouse.cli.load;

/** The longest time in a window without a success. Successes may be reported out of order. */
public final class LongestGap {
    private final Window window;
    private long last;
    private Gap longest = new Gap(0, 0);

    /** The length of a gap, and its start relative to the start of the window. */
    public record Gap(long nanos, long beganNanos) {}

    /** Starts the first gap at the start of the window. */
    public LongestGap(Window window) {
        this.window = window;
        this.last = window.start();
    }

    /** Records a success at the given time. */
    public synchronized void succeeded(long at) {
        long end = window.end() - at < 0 ? window.end() : at;
        long gap = end - last;
        if (gap > longest.nanos()) {
            longest = new Gap(gap, last - window.start());
        }
        if (gap > 0) {
            last = end;
        }
    }

    /** The longest gap so far between two successes. */
    public synchronized Gap longest() {
        return longest;
    }

    /** Returns the longest gap, including the one between the last success and the end of the window. */
    public synchronized Gap longestToEnd() {
        succeeded(window.end());
        return longest;
    }
}
