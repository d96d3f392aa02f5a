package io.statehouse.node.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.SignedJWT;
import io.statehouse.node.caller.Person;
import io.statehouse.node.config.NodeOidc;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.Sha256;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Verifies the JWTs of the configured OpenID Connect provider, and supplies its endpoints. Thread-safe. */
public final class OidcProvider implements AutoCloseable {
    /** Entra ID lists up to 200 groups, which takes about a third of this. */
    public static final int TOKEN_CHARS_MAX = 32 << 10;

    /** No HMAC: its key would be the provider's public key or the client secret, which others know too. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    /** ID tokens and access tokens. A provider signs logout tokens with the same key and audience. */
    private static final Pattern TYPES = Pattern.compile("(application/)?(at\\+)?jwt", Pattern.CASE_INSENSITIVE);

    private static final int REMEMBERED_MAX = 512;

    private final NodeOidc config;
    private final InstantSource clock;
    private final ProviderClient client;
    private final ProviderCache cache;

    /** Verified tokens by their hash, which saves a signature check on every call. */
    private final Map<String, Verified> remembered = new ConcurrentHashMap<>();

    private record Verified(Person person, JWK key) {}

    /** Creates the provider without contacting it. */
    public OidcProvider(NodeOidc config, InstantSource clock, LongSupplier nanoTime) {
        this.config = config;
        this.clock = clock;
        client = new ProviderClient(config);
        cache = new ProviderCache(client, nanoTime);
    }

    public NodeOidc config() {
        return config;
    }

    ProviderClient client() {
        return client;
    }

    /** Starts a download of the provider's keys if one is due. Called by a timer. */
    public void tick() {
        cache.refreshIfDue();
    }

    /** Returns a URL of the discovery document, or null if it has none. May block; throws NOT_READY without the document. */
    public @Nullable URI endpoint(String name) {
        try {
            return ProviderClient.endpoint(discovery(), name);
        } catch (IOException e) {
            throw SignInRefusals.unavailable(e.getMessage());
        }
    }

    /** Returns the discovery document. May block; throws NOT_READY without it. */
    Map<String, Object> discovery() {
        if (cache.published() == null) {
            download(ProviderClient.TIMEOUT);
        }
        return Objects.requireNonNull(cache.published()).discovery();
    }

    /** Like {@link #verify(String, Duration)}, for a thread that may block. */
    public Person verify(String jwt) {
        return verify(jwt, ProviderClient.TIMEOUT);
    }

    /**
     * Returns the person that a token identifies.
     *
     * @param wait how long to wait for a signing key that this node does not have yet
     * @throws ServiceException UNAUTHENTICATED with the reason, or NOT_READY if the key is not available in time
     */
    public Person verify(String jwt, Duration wait) {
        if (jwt.length() > TOKEN_CHARS_MAX) {
            throw SignInRefusals.invalid("it has " + jwt.length() + " characters, and the limit is " + TOKEN_CHARS_MAX
                    + "; have the provider list fewer groups");
        }
        Person person = recall(jwt);
        if (person == null) {
            Verified verified = check(jwt, wait);
            if (remembered.size() >= REMEMBERED_MAX) {
                remembered.clear();
            }
            remembered.put(hash(jwt), verified);
            person = verified.person();
        }
        requireActive(person);
        return person;
    }

    /** Returns the person of a token that was verified with a key that is still published, even if it has expired; else null. */
    public @Nullable Person recall(String jwt) {
        Verified known = remembered.get(hash(jwt));
        return known != null && keys().getKeys().contains(known.key()) ? known.person() : null;
    }

    public boolean isActive(Person person) {
        return clock.millis() < person.expiresMillis();
    }

    /** Throws UNAUTHENTICATED if the person's token has expired. */
    public void requireActive(Person person) {
        if (!isActive(person)) {
            throw SignInRefusals.invalid(
                    "it expired at " + Instant.ofEpochMilli(person.expiresMillis()) + "; sign in again");
        }
    }

    /** Returns the error for a person without a mapped group, given their verified token. */
    public ServiceException noAccess(Person person, String jwt) {
        return person.groups().isEmpty() && claims(parse(jwt)).hasGroupOverage()
                ? SignInRefusals.groupOverage(person)
                : SignInRefusals.noAccess(person, config.groupsClaim());
    }

    Duration remainingLife(Person person) {
        return Duration.ofMillis(Math.max(0, person.expiresMillis() - clock.millis()));
    }

    private Verified check(String text, Duration wait) {
        SignedJWT jwt = parse(text);
        JWK key = signer(jwt);
        if (key == null) {
            // A provider may also replace a key without changing its id.
            download(wait);
            key = signer(jwt);
        }
        if (key == null) {
            throw SignInRefusals.invalid("its signature matches no key of " + config.issuer() + "; sign in again");
        }
        String issuer = Objects.requireNonNull(cache.published()).issuer();
        return new Verified(claims(jwt).person(issuer, clock.instant()), key);
    }

    private Claims claims(SignedJWT jwt) {
        try {
            return new Claims(config, jwt.getJWTClaimsSet());
        } catch (ParseException e) {
            throw SignInRefusals.invalid("its claims are malformed: " + e.getMessage());
        }
    }

    private static SignedJWT parse(String text) {
        SignedJWT jwt;
        try {
            jwt = SignedJWT.parse(text);
        } catch (ParseException | RuntimeException e) {
            throw SignInRefusals.invalid("it is not a signed JWT");
        }
        JWSHeader header = jwt.getHeader();
        if (!ALGORITHMS.contains(header.getAlgorithm())) {
            throw SignInRefusals.invalid("its algorithm is not RSA or ECDSA; have the provider use RS256");
        }
        if (header.getType() != null
                && !TYPES.matcher(header.getType().getType()).matches()) {
            throw SignInRefusals.invalid("its type is not JWT or at+jwt; use an ID token or an access token");
        }
        return jwt;
    }

    /** Returns the published key that signed the token, or null. Keys and URLs in the token's header are ignored. */
    private @Nullable JWK signer(SignedJWT jwt) {
        return new JWKSelector(JWKMatcher.forJWSHeader(jwt.getHeader()))
                .select(keys()).stream()
                        .filter(key -> isSignedBy(jwt, key))
                        .findFirst()
                        .orElse(null);
    }

    private static boolean isSignedBy(SignedJWT jwt, JWK key) {
        try {
            return jwt.verify(key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()));
        } catch (JOSEException unsuitableKey) {
            return false;
        }
    }

    private JWKSet keys() {
        ProviderClient.Published published = cache.published();
        return published == null ? new JWKSet() : published.keys();
    }

    /** Returns once the documents are as recent as the rate limit allows, or throws NOT_READY. */
    @SuppressWarnings("try") // the resource is only closed
    private void download(Duration wait) {
        try (var idle = WaiterThreads.idle()) {
            cache.demand().get(wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw SignInRefusals.unavailable(cache.failure());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusals.notReady("this node is stopping");
        }
        String failure = cache.failure();
        if (failure != null) {
            throw SignInRefusals.unavailable(failure);
        }
    }

    private static String hash(String jwt) {
        return HexFormat.of().formatHex(Sha256.of(jwt.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void close() {
        client.close();
    }
}
