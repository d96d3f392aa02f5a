package io.statehouse.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Certificates from one CA, created by {@code scripts/certs}. */
public final class Certificates {
    private static final Duration MAKING_MAX = Duration.ofMinutes(1);

    private final Path directory;

    private Certificates(Path directory) {
        this.directory = directory;
    }

    /** Uses the CA in the directory, or creates one. */
    public static Certificates in(Path directory) {
        return new Certificates(directory);
    }

    /** Creates or replaces the certificate of a node on this machine. */
    public Certificates node(String id) {
        return make("node", id);
    }

    /** Creates a node certificate that is valid only for these hosts. */
    public Certificates node(String id, String... hosts) {
        var words = new ArrayList<>(List.of("node", id));
        Collections.addAll(words, hosts);
        return make(words.toArray(String[]::new));
    }

    /** Creates or replaces a client certificate. */
    public Certificates client(String name) {
        return make("client", name);
    }

    /** Creates an expired certificate for a node on this machine. */
    public Certificates expired(String id) {
        return make("--days", "0", "node", id);
    }

    private Certificates make(String... words) {
        var command = new ArrayList<>(
                List.of(ProjectRoot.find().resolve("scripts/certs").toString(), "--dir", directory.toString()));
        Collections.addAll(command, words);
        Shell.run(new ProcessBuilder(command), MAKING_MAX);
        return this;
    }

    public Path authority() {
        return directory.resolve("ca.pem");
    }

    public Path certificate(String name) {
        return directory.resolve(name + ".pem");
    }

    public Path key(String name) {
        return directory.resolve(name + "-key.pem");
    }

    /** Returns the settings with which a node or client presents a certificate on the gRPC and HTTP APIs. */
    public Map<String, String> api(String name) {
        return settings("STATEHOUSE_TLS_", name);
    }

    /** Returns the settings with which a node presents a certificate to other members. */
    public Map<String, String> raft(String name) {
        return settings("STATEHOUSE_RAFT_TLS_", name);
    }

    private Map<String, String> settings(String prefix, String name) {
        return Map.of(
                prefix + "CERT", certificate(name).toString(),
                prefix + "KEY", key(name).toString(),
                prefix + "CA", authority().toString());
    }
}
