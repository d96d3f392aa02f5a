package io.statehouse.cluster.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Checks that the open page is legible and accessible in both themes, wide and narrow.
 *
 * <p>{@code -Dstatehouse.photographs=DIRECTORY} saves a screenshot of every variant.
 */
final class PageChecks {
    private static final String PHOTOGRAPHS = System.getProperty("statehouse.photographs", "");

    private record Variant(int width, String theme) {}

    /** The first two cover each width and each theme. */
    private static final List<Variant> VARIANTS = List.of(
            new Variant(1280, "light"), new Variant(390, "dark"), new Variant(1280, "dark"), new Variant(390, "light"));

    /** Lists the serious and critical violations that axe-core finds. */
    private static final String VIOLATIONS = """
        axe.run({ resultTypes: ["violations"] }).then(({ violations }) => violations
          .filter(({ impact }) => impact === "serious" || impact === "critical")
          .map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 200)}`).join("\\n"))
        """;

    /** Lists the texts with a contrast below 4.5, or below 3 if they are large. */
    private static final String FAINT_TEXTS = """
        (() => {
          const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
          const rgba = colour => { canvas.clearRect(0, 0, 1, 1); canvas.fillStyle = colour; canvas.fillRect(0, 0, 1, 1); return canvas.getImageData(0, 0, 1, 1).data; };
          const light = ([r, g, b]) => [r, g, b].map(v => v / 255).map(v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4).reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0);
          const behind = element => { for (let at = element; at; at = at.parentElement) { const colour = rgba(getComputedStyle(at).backgroundColor); if (colour[3] === 255) return colour; } return [255, 255, 255]; };
          const found = new Set();
          const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (walk.nextNode()) {
            const element = walk.currentNode.parentElement;
            if (!walk.currentNode.data.trim() || !element.checkVisibility() || element.closest("svg, option, :disabled, .old")) continue;
            const style = getComputedStyle(element);
            const [one, other] = [light(rgba(style.color)), light(behind(element))].sort((a, b) => b - a);
            const ratio = (one + 0.05) / (other + 0.05);
            if (ratio < (parseFloat(style.fontSize) >= 18 ? 3 : 4.5)) found.add(`${ratio.toFixed(2)} ${element.className} ${walk.currentNode.data.slice(0, 30)}`);
          }
          return [...found].join("\\n");
        })()
        """;

    /** Lists live regions that change constantly, which a screen reader would keep announcing. */
    private static final String CHATTER = """
        [...document.querySelectorAll("[role=alert], [role=status], [aria-live]")]
          .map(one => one.innerText).filter(text => /retrying in|up to/.test(text)).join()
        """;

    private PageChecks() {}

    /** @param isThorough whether to check all four variants, and to run axe-core */
    static void check(Browser browser, String name, boolean isThorough) throws IOException {
        if (isThorough && browser.eval("typeof axe").equals("undefined")) {
            try (InputStream axe = Objects.requireNonNull(PageChecks.class.getResourceAsStream("/axe.min.js"))) {
                browser.evalAsync(new String(axe.readAllBytes(), UTF_8) + ";0");
            }
        }
        for (Variant variant : isThorough || !PHOTOGRAPHS.isEmpty() ? VARIANTS : VARIANTS.subList(0, 2)) {
            String where = name.replaceAll("\\W+", "-") + "_" + variant.width() + "_" + variant.theme();
            browser.show(variant.width(), 800, variant.theme());
            browser.awaitDrawn();
            if (!PHOTOGRAPHS.isEmpty()) {
                browser.screenshot(Files.createDirectories(Path.of(PHOTOGRAPHS)).resolve(where + ".png"));
            }
            assertThat(browser.eval(FAINT_TEXTS)).as(where).isEmpty();
            assertThat(browser.eval(CHATTER)).as(where + " live regions").isEmpty();
            assertThat(browser.eval("document.documentElement.scrollWidth <= innerWidth"))
                    .as(where + " fits")
                    .isEqualTo("true");
            assertThat(browser.eval(
                            "[...document.querySelectorAll('nav')].every(nav => nav.scrollWidth <= nav.clientWidth)"))
                    .as(where + " shows the links to all pages")
                    .isEqualTo("true");
            if (isThorough && VARIANTS.indexOf(variant) < 2) {
                assertThat(browser.evalAsync(VIOLATIONS))
                        .as(where + " axe-core")
                        .isEmpty();
            }
        }
        browser.show(1280, 800, "light");
    }
}
