package io.statehouse.cli.cluster;

import io.statehouse.cli.output.Plural;
import io.statehouse.client.DiskOutlook;
import java.util.List;
import java.util.Locale;

/** Formats disk sizes and forecasts. */
public final class DiskText {
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");
    private static final double STEP = 1024;

    /** A week of samples says nothing about a later date. */
    private static final int DAYS_MAX = 1_000;

    private DiskText() {}

    public static String forecast(DiskOutlook outlook) {
        Long growth = outlook.growthBytesPerDay();
        Long days = outlook.daysLeft();
        if (growth == null) {
            return "growth is unknown until the node has run for a day";
        }
        if (days == null) {
            return "the store is not growing";
        }
        return "the store grows by about " + size(growth) + " a day, which fills the disk in " + time(days);
    }

    static String size(long bytes) {
        double size = bytes / STEP;
        int unit = 0;
        for (; size >= STEP && unit < UNITS.size() - 1; unit++) {
            size /= STEP;
        }
        return String.format(Locale.ROOT, "%.1f %s", size, UNITS.get(unit));
    }

    private static String time(long days) {
        if (days > DAYS_MAX) {
            return "more than " + DAYS_MAX + " days";
        }
        return days == 0 ? "less than a day" : "about " + Plural.of(days, "day");
    }
}
