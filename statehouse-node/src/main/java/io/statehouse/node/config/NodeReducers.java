package io.statehouse.node.config;

import io.statehouse.proto.file.FileProblem;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The configuration of operator-supplied reducers for event sessions.
 *
 * @param jars the jars that contain the reducers, sorted by name
 */
public record NodeReducers(List<Path> jars, Duration timeMax, int snapshotEvents) {
    private static final int JARS_MAX = 16;
    private static final long TIME_MAX_MILLIS = 600_000;
    private static final int SNAPSHOT_EVENTS_MAX = 1_000_000;

    public NodeReducers {
        jars = List.copyOf(jars);
    }

    static NodeReducers from(Settings settings) {
        String directory = settings.text(Setting.AGENT_REDUCERS_DIR);
        return new NodeReducers(
                directory.isEmpty()
                        ? List.of()
                        : jars(settings.name(Setting.AGENT_REDUCERS_DIR), settings.path(Setting.AGENT_REDUCERS_DIR)),
                Duration.ofMillis(settings.number(Setting.AGENT_REDUCER_TIME_MAX_MS, 1, TIME_MAX_MILLIS)),
                (int) settings.number(Setting.AGENT_SNAPSHOT_EVENTS, 0, SNAPSHOT_EVENTS_MAX));
    }

    private static List<Path> jars(String setting, Path directory) {
        List<Path> jars = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.jar")) {
            files.forEach(jars::add);
        } catch (IOException | DirectoryIteratorException e) {
            throw new ConfigException(setting + " is not a readable directory: " + FileProblem.of(e));
        }
        if (jars.size() > JARS_MAX) {
            throw new ConfigException(setting + " contains " + jars.size() + " jars; the limit is " + JARS_MAX);
        }
        Collections.sort(jars);
        return jars;
    }
}
