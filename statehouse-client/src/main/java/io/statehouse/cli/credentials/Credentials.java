package io.statehouse.cli.credentials;

import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.RetryPolicy;
import io.statehouse.client.SignInClient;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates, renews and ends the saved sign-in for a command's addresses.
 *
 * <p>A forwarded port can lead to a different cluster each day, so a saved token is used only after the node has
 * reported the fingerprint that it was saved with.
 */
public final class Credentials implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private final @Nullable LoginFiles files;
    private final ClientOptions anonymous;
    private final List<String> addresses;
    private final Consumer<String> warnings;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable StatehouseClient connection;
    private @Nullable Thread renewer;

    /** A way to obtain a person's tokens. */
    public interface Flow {
        SignInClient.Tokens run(SignInClient client) throws InterruptedException;
    }

    public Credentials(Map<String, String> environment, ClientOptions options, Consumer<String> warnings) {
        this.files = LoginFiles.of(environment);
        this.anonymous = options.access(new Access(options.access().tls(), null));
        this.addresses = Login.addressesOf(options);
        this.warnings = warnings;
    }

    /** Runs a flow, saves its tokens and returns the person's name. */
    public String signIn(Flow flow) throws IOException, InterruptedException {
        String fingerprint = fingerprint();
        if (fingerprint.isEmpty()) {
            throw new UsageError("this cluster has no sign-in (oidc.issuer); if it requires a token, use --token-file");
        }
        LoginFiles saved = requireFiles();
        SignInClient.Tokens tokens = flow.run(provider());
        saved.locked(() -> {
            // Otherwise the person would depend on which of the addresses a command lists.
            for (Login earlier : overlapping(saved)) {
                if (earlier.fingerprint().equals(fingerprint)) {
                    saved.delete(earlier);
                }
            }
            saved.save(Login.of(fingerprint, addresses, tokens), tokens.token());
        });
        return tokens.name();
    }

    /** Deletes the sign-ins for any of the addresses, even if the cluster is down, and returns their names. */
    public List<String> signOut() throws IOException {
        LoginFiles saved = files;
        if (saved == null || overlapping(saved).isEmpty()) {
            return List.of();
        }
        List<Login> ended = new ArrayList<>();
        saved.locked(() -> {
            for (Login login : overlapping(saved)) {
                saved.delete(login);
                ended.add(login);
            }
        });
        ended.stream().filter(login -> !login.refreshToken().isEmpty()).forEach(this::revoke);
        return ended.stream().map(Login::name).distinct().toList();
    }

    /** Returns the file of a bearer token that is renewed until {@link #close}, or null if nobody is signed in. */
    public @Nullable Path tokenFile() throws IOException {
        LoginFiles saved = files;
        if (saved == null) {
            return null;
        }
        Login login =
                saved.all().stream().filter(this::isForThisCluster).findFirst().orElse(null);
        if (login == null) {
            return null;
        }
        boolean isCurrent = renewIfDue(saved, login);
        if (saved.reload(login).map(Login::isExpired).orElse(true)) {
            warnings.accept("The sign-in of " + login.name() + " has expired.");
            return null;
        }
        renewer = new Thread(() -> keepRenewing(saved, login, isCurrent), "statehousectl-login");
        renewer.setDaemon(true);
        renewer.start();
        return saved.tokenFile(login);
    }

    /** Returns whether the cluster is known to offer sign-in. */
    public boolean isOffered() {
        try {
            return !fingerprint().isEmpty();
        } catch (StatehouseException e) {
            return false;
        }
    }

    /** Waits for a renewal in flight, whose new refresh token would otherwise be lost. */
    @Override
    public void close() {
        closed.countDown();
        try {
            if (renewer != null) {
                renewer.join(anonymous.callTimeout().toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (connection != null) {
            connection.close();
        }
    }

    private void keepRenewing(LoginFiles saved, Login login, boolean wasCurrent) {
        try {
            boolean isCurrent = wasCurrent;
            // A single long timer would fire late after the machine was suspended.
            while (!closed.await((isCurrent ? CHECK_INTERVAL : RETRY_INTERVAL).toMillis(), TimeUnit.MILLISECONDS)) {
                isCurrent = renewIfDue(saved, login);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if a renewal failed. The bearer token may still be valid, so that is only a warning. */
    private boolean renewIfDue(LoginFiles saved, Login login) {
        try {
            if (saved.reload(login).filter(Login::needsRenewal).isPresent()) {
                saved.locked(() -> renew(saved, login));
            }
            return true;
        } catch (IOException | StatehouseException | UsageError e) {
            warnings.accept("Cannot renew the sign-in of " + login.name() + ": " + e.getMessage());
            return false;
        }
    }

    private void renew(LoginFiles saved, Login login) throws IOException {
        Login due = saved.reload(login).filter(Login::needsRenewal).orElse(null);
        if (due != null) {
            requireThisCluster(due);
            SignInClient.Tokens tokens = provider().refresh(due.refreshToken(), saved.token(due));
            saved.save(Login.of(due.fingerprint(), due.addresses(), tokens), tokens.token());
        }
    }

    private void revoke(Login login) {
        try {
            requireThisCluster(login);
            provider().revoke(login.refreshToken());
        } catch (StatehouseException | UsageError e) {
            warnings.accept("The refresh token of " + login.name() + " was deleted but not revoked: " + e.getMessage());
        }
    }

    private void requireThisCluster(Login login) {
        if (!isForThisCluster(login)) {
            throw new UsageError("it was saved for another cluster or other addresses");
        }
    }

    private boolean isForThisCluster(Login login) {
        return login.addresses().containsAll(addresses) && login.fingerprint().equals(fingerprint());
    }

    private List<Login> overlapping(LoginFiles saved) throws IOException {
        return saved.all().stream()
                .filter(login -> !Collections.disjoint(login.addresses(), addresses))
                .toList();
    }

    private LoginFiles requireFiles() {
        if (files == null) {
            throw new UsageError("there is no directory for saved sign-ins; set $HOME or $XDG_CONFIG_HOME");
        }
        return files;
    }

    private String fingerprint() {
        try (var client = StatehouseClient.connect(anonymous)) {
            return client.access().signIn().fingerprint();
        }
    }

    /** Retries are few, so that a provider's outage neither delays commands nor adds to its load. */
    private SignInClient provider() {
        if (connection == null) {
            var retry = new RetryPolicy(CHECK_INTERVAL, CHECK_INTERVAL, 2 * addresses.size(), 1);
            connection = StatehouseClient.connect(anonymous.retry(retry));
        }
        return connection.access().signIn();
    }
}
