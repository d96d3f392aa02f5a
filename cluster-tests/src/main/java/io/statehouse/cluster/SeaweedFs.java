package io.statehouse.cluster;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An S3 server on loopback with one bucket, and rclone as a reader that shares no code with Statehouse. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "acme";
    public static final String REGION = "us-east-1";

    /** The access key that may read, list and write. */
    public static final String WRITER = "writer";

    /** The access key that may only read and list. */
    public static final String READER = "reader";

    /** The secret of all access keys. */
    public static final String SECRET = "test-secret";

    private static final String ADMIN = "admin";
    private static final String HOST = "127.0.0.1";
    private static final List<String> PORT_OWNERS = List.of("s3", "master", "volume", "filer");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final int port = Ports.freeRun(2 * PORT_OWNERS.size());
    private final Process process;

    private SeaweedFs(Path directory) {
        this.directory = directory;
        Path identities = directory.resolve("s3.json");
        Io.write(() -> Files.writeString(identities, identities()));
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-dir=" + Shell.directory(directory.resolve("data")),
                "-ip=" + HOST,
                "-ip.bind=" + HOST,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=2048",
                "-volume.max=32",
                "-s3",
                "-s3.config=" + identities,
                "-s3.port.iceberg=0"));
        for (int i = 0; i < PORT_OWNERS.size(); i++) {
            command.add("-" + PORT_OWNERS.get(i) + ".port=" + (port + 2 * i));
            command.add("-" + PORT_OWNERS.get(i) + ".port.grpc=" + (port + 2 * i + 1));
        }
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        this.process = Reaper.start(builder, directory.resolve("weed.log"), identities.toString());
    }

    /** Returns which programs are missing from the PATH, or an empty string. */
    public static String obstacle() {
        List<String> missing = Stream.of("weed", "rclone")
                .filter(name -> !Shell.succeeds("sh", "-c", "command -v " + name))
                .toList();
        return missing.isEmpty()
                ? ""
                : "not on the PATH: " + String.join(", ", missing) + "; install conda-forge's seaweedfs and rclone";
    }

    /** Starts a server in an empty directory, and returns once the bucket accepts objects. */
    public static SeaweedFs start(Path directory) {
        var server = new SeaweedFs(Shell.directory(directory.toAbsolutePath()));
        try {
            Await.until("SeaweedFS serves; see " + directory.resolve("weed.log"), TIMEOUT, server::createBucket);
            return server;
        } catch (RuntimeException | Error e) {
            server.close();
            throw e;
        }
    }

    private static String identities() {
        String identity = "{'name':'%1$s','credentials':[{'accessKey':'%1$s','secretKey':'%2$s'}],'actions':[%3$s]}";
        return ("{'identities':[" + identity.formatted(ADMIN, SECRET, "'Admin'") + ","
                        + identity.formatted(WRITER, SECRET, "'Read','List','Write'") + ","
                        + identity.formatted(READER, SECRET, "'Read','List'") + "]}")
                .replace('\'', '"');
    }

    private boolean createBucket() {
        if (!process.isAlive()) {
            throw new IllegalStateException("SeaweedFS has exited; see " + directory.resolve("weed.log"));
        }
        try {
            rclone("copyto", directory.resolve("s3.json").toString(), remote("ready"));
            rclone("deletefile", remote("ready"));
            return true;
        } catch (IllegalStateException notReady) {
            Await.pause(Duration.ofMillis(500));
            return false;
        }
    }

    public URI endpoint() {
        return URI.create("http://" + HOST + ":" + port);
    }

    /** Returns the archive URL of a prefix in the bucket. */
    public static String url(String prefix) {
        return "s3://" + BUCKET + "/" + prefix;
    }

    /** Returns the variables with which {@code statehoused} uses this server, and no other address or credentials. */
    public Map<String, String> environment() {
        return new HashMap<>(Map.of(
                "STATEHOUSE_ARCHIVE_S3_ENDPOINT",
                endpoint().toString(),
                "STATEHOUSE_ARCHIVE_S3_REGION",
                REGION,
                "AWS_ACCESS_KEY_ID",
                WRITER,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_SESSION_TOKEN",
                "",
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                directory.resolve("no-config").toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                directory.resolve("no-credentials").toString(),
                "NO_PROXY",
                HOST));
    }

    /** Returns {@link #environment()} with the setting that archives to a prefix. */
    public Map<String, String> archivingTo(String prefix) {
        Map<String, String> environment = environment();
        environment.put("STATEHOUSE_ARCHIVE_URL", url(prefix));
        return environment;
    }

    /** Returns the size of each object under a prefix by its relative name, as rclone lists them. */
    public Map<String, Long> list(String prefix) {
        Map<String, Long> sizes = new TreeMap<>();
        rclone("lsf", "--recursive", "--files-only", "--format", "sp", remote(prefix))
                .lines()
                .map(line -> line.split(";", 2))
                .forEach(fields -> sizes.put(fields[1], Long.parseLong(fields[0])));
        return sizes;
    }

    /** Downloads the objects under a prefix with rclone. */
    public void download(String prefix, Path target) {
        rclone("copy", remote(prefix), target.toString());
    }

    private static String remote(String prefix) {
        return "store:" + BUCKET + "/" + prefix;
    }

    private String rclone(String... arguments) {
        var builder = new ProcessBuilder("rclone", "--quiet", "--config=", "--retries=1", "--low-level-retries=1");
        builder.command().addAll(List.of(arguments));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RCLONE_"));
        environment.putAll(Map.of(
                "RCLONE_CONFIG_STORE_TYPE",
                "s3",
                "RCLONE_CONFIG_STORE_PROVIDER",
                "SeaweedFS",
                "RCLONE_CONFIG_STORE_ENDPOINT",
                endpoint().toString(),
                "RCLONE_CONFIG_STORE_REGION",
                REGION,
                "RCLONE_CONFIG_STORE_ACCESS_KEY_ID",
                ADMIN,
                "RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "NO_PROXY",
                HOST));
        return Shell.run(builder, TIMEOUT);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
