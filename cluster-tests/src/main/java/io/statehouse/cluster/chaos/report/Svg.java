package io.statehouse.cluster.chaos.report;

import java.util.Locale;

/** Builds an SVG drawing. Coordinates are pixels from the upper left. */
public final class Svg {
    private final StringBuilder elements = new StringBuilder();

    /** Adds a rounded rectangle with a tooltip. */
    public Svg rect(String style, Box box, String tip) {
        elements.append(String.format(
                Locale.ROOT,
                "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" rx=\"%s\">%s</rect>%n",
                style,
                box.x(),
                box.y(),
                Math.max(box.width(), 1),
                box.height(),
                box.height() > 10 ? "2" : "0",
                tip.isEmpty() ? "" : "<title>" + escaped(tip) + "</title>"));
        return this;
    }

    public Svg line(String style, double x1, double y1, double x2, double y2) {
        elements.append(String.format(
                Locale.ROOT,
                "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>%n",
                style,
                x1,
                y1,
                x2,
                y2));
        return this;
    }

    /** Adds a path in SVG notation, unless it is empty. */
    public Svg path(String style, CharSequence data) {
        if (!data.isEmpty()) {
            elements.append(String.format(Locale.ROOT, "<path class=\"%s\" d=\"%s\"/>%n", style, data));
        }
        return this;
    }

    /** Adds left-aligned text. */
    public Svg text(String style, double x, double y, String text) {
        return text(style, "start", x, y, text);
    }

    /** Adds text with the anchor {@code start}, {@code middle} or {@code end}. */
    public Svg text(String style, String anchor, double x, double y, String text) {
        elements.append(String.format(
                Locale.ROOT,
                "<text class=\"%s\" text-anchor=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>%n",
                style,
                anchor,
                x,
                y,
                escaped(text)));
        return this;
    }

    /** A rectangle's position and size. */
    public record Box(double x, double y, double width, double height) {}

    /** Escapes text for HTML. */
    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    @Override
    public String toString() {
        return elements.toString();
    }
}
