package io.statehouse.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A script of {@code src/test/python}, running in the environment of the Python adapters' tests. */
public final class PythonScript implements AutoCloseable {
    private final Path errors;
    private final Process process;
    private final BufferedReader output;

    /** Starts the script against a node, and waits until it prints "ready". */
    public PythonScript(String name, String address, Path directory) throws IOException {
        Path root = ProjectRoot.find();
        errors = directory.resolve(name + ".log");
        String script =
                root.resolve("cluster-tests/src/test/python").resolve(name).toString();
        process = Distribution.assemble()
                .command("check-python", "--run", "--", script, address)
                .redirectError(errors.toFile())
                .start();
        output = process.inputReader(UTF_8);
        assertThat(nextLine()).isEqualTo("ready");
    }

    /** Sends a line and returns the line that the script prints in response. */
    public String send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        return nextLine();
    }

    private String nextLine() throws IOException {
        String line = output.readLine();
        if (line == null) {
            throw new AssertionError("the script exited: " + Files.readString(errors));
        }
        return line;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
