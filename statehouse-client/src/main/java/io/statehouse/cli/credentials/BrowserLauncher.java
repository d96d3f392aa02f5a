package io.statehouse.cli.credentials;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Opens a page with the program in {@code BROWSER}, or from a terminal with the desktop's browser. */
public record BrowserLauncher(Map<String, String> environment, boolean isTerminal) {
    /** The URL comes from a node, and the desktop's launchers would also open files and programs. */
    private static final Pattern WEB_URL = Pattern.compile("https?://[\\p{Graph}&&[^\"]]+");

    /** Starts the browser if there is one, without waiting for it. */
    public void open(String url) throws IOException {
        List<String> command = new ArrayList<>(program());
        if (!command.isEmpty() && WEB_URL.matcher(url).matches()) {
            command.add(url);
            new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .getOutputStream()
                    .close();
        }
    }

    private List<String> program() {
        String chosen = environment.get("BROWSER");
        if (chosen != null) {
            return chosen.isBlank() ? List.of() : List.of(chosen);
        }
        if (!isTerminal) {
            return List.of();
        }
        String system = System.getProperty("os.name", "");
        if (system.startsWith("Mac")) {
            return List.of("open");
        }
        if (system.startsWith("Windows")) {
            return List.of("rundll32", "url.dll,FileProtocolHandler");
        }
        boolean hasDesktop = environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY");
        return hasDesktop ? List.of("xdg-open") : List.of();
    }
}
