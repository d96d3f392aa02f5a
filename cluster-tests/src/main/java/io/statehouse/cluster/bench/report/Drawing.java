package io.statehouse.cluster.bench.report;

import static io.statehouse.cluster.chaos.report.Svg.escaped;

import io.statehouse.cluster.Io;
import io.statehouse.cluster.chaos.report.Svg;
import java.util.Locale;

/** A plot. */
record Drawing(String title, double width, double height, Svg elements) {
    private static final double MARGIN = 16;

    /**
     * Returns the SVG source. It sets its own background and colors, so that it is readable on any page and in viewers
     * with little CSS support.
     */
    String file() {
        double fullWidth = width + 2 * MARGIN;
        double fullHeight = height + 2 * MARGIN;
        return String.format(
                Locale.ROOT,
                """
                <svg xmlns="http://www.w3.org/2000/svg" role="img" aria-label="%s" width="%.0f" height="%.0f" viewBox="%s %s %.0f %.0f">
                <style>
                %s</style>
                <rect class="paper" x="%s" y="%s" width="%.0f" height="%.0f"/>
                %s</svg>
                """,
                escaped(title),
                fullWidth,
                fullHeight,
                -MARGIN,
                -MARGIN,
                fullWidth,
                fullHeight,
                Io.beside(Drawing.class, "drawing.css"),
                -MARGIN,
                -MARGIN,
                fullWidth,
                fullHeight,
                elements);
    }
}
