package io.statehouse.node;

import io.statehouse.node.config.NodeConfig;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures the logging of the process. This must happen before the first logger is created. */
final class NodeLogging {
    private static final String CONFIGURATION = "logback.configurationFile";

    private NodeLogging() {}

    /** Logs to stdout. */
    static void start(NodeConfig.LogFormat format) {
        configure(
                switch (format) {
                    case TEXT -> "logback-text.xml";
                    case JSON -> "logback-json.xml";
                });
    }

    /** Logs to stdout, and repeats errors on stderr. */
    static void startLocal() {
        configure("logback-local.xml");
    }

    /** Redirects stdout to a new log file, and keeps the previous one with the suffix {@code .1}. */
    static void redirectTo(Path file) throws IOException {
        if (Files.exists(file)) {
            Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
        // Logback's file appenders would interpret ${...} and % in the path.
        System.setOut(new PrintStream(file.toFile(), StandardCharsets.UTF_8));
    }

    private static void configure(String resource) {
        if (System.getProperty(CONFIGURATION) == null) {
            System.setProperty(CONFIGURATION, "io/statehouse/node/" + resource);
        }
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }
}
