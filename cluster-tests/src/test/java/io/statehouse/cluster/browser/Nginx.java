package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An nginx process that keeps all its files in one directory. */
final class Nginx implements AutoCloseable {
    private final Process process;

    /** @param servers the content of the {@code http} block */
    Nginx(Path directory, String servers) throws IOException {
        assumeTrue(Shell.succeeds("sh", "-c", "command -v nginx"), "nginx is not installed");
        var http = new StringBuilder("access_log off;");
        for (String kind : new String[] {"client_body", "proxy", "fastcgi", "uwsgi", "scgi"}) {
            http.append(kind).append("_temp_path temp;");
        }
        Path configuration = Files.writeString(
                directory.resolve("nginx.conf"),
                "daemon off; master_process off; pid nginx.pid; error_log stderr; events {} http {" + http + servers
                        + "}");
        Path log = directory.resolve("nginx.log");
        process = new ProcessBuilder(
                        "nginx", "-p", directory.toString(), "-e", "stderr", "-c", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Await.until(
                "nginx listens",
                Browser.TIMEOUT,
                () -> Files.exists(directory.resolve("nginx.pid")) || !process.isAlive());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
