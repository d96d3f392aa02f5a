package io.statehouse.client;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.file.TypedPath;
import io.statehouse.proto.text.Printable;
import io.statehouse.proto.text.Quotes;
import io.statehouse.proto.text.TextInput;
import io.statehouse.proto.text.UnreadableTextException;
import io.statehouse.proto.text.YesOrNo;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client's TLS configuration and credentials.
 *
 * <p>A running client reloads files that have changed. It reloads the token file at the next request, and the TLS files
 * when it cannot connect with the previous ones.
 *
 * @param tls the TLS configuration, or null for plaintext connections
 * @param token the token sent with every request, or null for none
 * @param tokenFile the file from which the token was read and is reloaded, or null if the token is fixed
 */
public record Access(
        @Nullable Tls tls, @Nullable String token, @Nullable Path tokenFile) {
    /** Plaintext connections without a token. */
    public static final Access OPEN = new Access(null, null);

    private static final int TOKEN_FILE_BYTES_MAX = 1 << 16;

    /** Matches the prefix of a token that was copied from an Authorization header. */
    private static final Pattern SCHEME = Pattern.compile("^(authorization:\\s*)?bearer\\s+", Pattern.CASE_INSENSITIVE);

    /** Matches the output of {@code statehousectl token create --json}. */
    private static final Pattern JSON = Pattern.compile("^\\{.*\"token\"\\s*:\\s*\"([^\"]+)\".*\\}$", Pattern.DOTALL);

    /**
     * Normalizes a pasted token by removing surrounding quotes, whitespace and a {@code Bearer} prefix.
     *
     * @throws IllegalArgumentException if the token contains whitespace, control characters or non-ASCII characters
     */
    public Access {
        token = token == null ? null : bare(token);
        if (token != null) {
            token.codePoints()
                    .filter(c -> c <= ' ' || c > '~')
                    .mapToObj(Character::toString)
                    .findFirst()
                    .ifPresent(character -> {
                        throw new IllegalArgumentException("the token contains the invalid character '"
                                + Printable.of(character) + "'; copy the token again");
                    });
        }
    }

    /**
     * Creates an instance with a fixed token, or none.
     *
     * @param tls the TLS configuration, or null for plaintext connections
     * @param token the token sent with every request, or null for none
     */
    public Access(@Nullable Tls tls, @Nullable String token) {
        this(tls, token, null);
    }

    private static String bare(String text) {
        String token = JSON.matcher(Quotes.without(text)).replaceFirst("$1");
        return SCHEME.matcher(token).replaceFirst("");
    }

    /**
     * {@return an instance that uses TLS and sends no token}
     *
     * @param tls the TLS configuration
     */
    public static Access of(Tls tls) {
        return new Access(tls, null);
    }

    /**
     * {@return a copy that uses the given TLS configuration}
     *
     * @param files the TLS configuration
     */
    public Access tls(Tls files) {
        return new Access(files, token, tokenFile);
    }

    /**
     * {@return a copy that sends the given token}
     *
     * @param shown the access token
     */
    public Access token(String shown) {
        return new Access(tls, shown);
    }

    /**
     * {@return a copy that sends the token stored in a file and reloads it when the file changes}
     *
     * @param file the token file
     * @throws IllegalArgumentException if the file cannot be read or does not contain exactly one token
     */
    public Access tokenOf(Path file) {
        String text = textOf(file);
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the token file " + file + " is empty");
        }
        return new Access(tls, text, file);
    }

    private static String textOf(Path file) {
        try {
            String text = bare(TextInput.read(file, TOKEN_FILE_BYTES_MAX));
            if (text.chars().anyMatch(Character::isWhitespace)) {
                throw new IllegalArgumentException(
                        "the token file " + file + " contains more than one word; it must contain only a token");
            }
            return text;
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("there is no token file " + file, e);
        } catch (UnreadableTextException e) {
            throw new IllegalArgumentException("the token file " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the token file cannot be read: " + FileProblem.of(e), e);
        }
    }

    /**
     * Reads the TLS configuration and the token from environment variables.
     *
     * <p>{@code STATEHOUSE_TLS_CA}, {@code STATEHOUSE_TLS_CERT} and {@code STATEHOUSE_TLS_KEY} name PEM files. Setting
     * only {@code STATEHOUSE_TLS} to {@code true} enables TLS with the JDK's default CAs. {@code STATEHOUSE_TOKEN} is a
     * token and takes precedence over {@code STATEHOUSE_TOKEN_FILE}, which names a token file. An empty variable or
     * token file means no token.
     *
     * @param environment the variables, such as {@code System.getenv()}
     * @return the configured access
     * @throws IllegalArgumentException if a variable is invalid, the token file cannot be read, or only one of
     *     certificate and key is set
     */
    public static Access fromEnvironment(Map<String, String> environment) {
        boolean isWanted = isWanted(ClientOptions.present(environment, "STATEHOUSE_TLS"));
        Path authorities = file(environment, "STATEHOUSE_TLS_CA");
        Path certificate = file(environment, "STATEHOUSE_TLS_CERT");
        Path key = file(environment, "STATEHOUSE_TLS_KEY");
        boolean isNamed = authorities != null || certificate != null || key != null;
        Access access = isNamed || isWanted ? of(new Tls(authorities, certificate, key)) : OPEN;
        String token = ClientOptions.present(environment, "STATEHOUSE_TOKEN");
        Path tokenFile = file(environment, "STATEHOUSE_TOKEN_FILE");
        if (token != null) {
            return access.token(token);
        }
        String text = tokenFile == null ? "" : textOf(tokenFile);
        return text.isEmpty() ? access : new Access(access.tls(), text, tokenFile);
    }

    /** Rejects an unrecognized value, so that a typo does not disable TLS. */
    private static boolean isWanted(@Nullable String tls) {
        return tls != null
                && YesOrNo.of(tls)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "STATEHOUSE_TLS must be true or false, not '" + tls + "'"));
    }

    private static @Nullable Path file(Map<String, String> environment, String variable) {
        String text = ClientOptions.present(environment, variable);
        return text == null ? null : TypedPath.of(text);
    }

    /** {@return a description in which the token is masked} */
    @Override
    public String toString() {
        return "Access[tls=" + tls + ", token=" + (token == null ? "none" : "********") + "]";
    }
}
