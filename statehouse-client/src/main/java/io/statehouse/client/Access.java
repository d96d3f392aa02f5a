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
 * A client's TLS configuration and credentials. A running client picks up renewed files: the token file at the next request, and
 * the TLS files when it cannot connect with the previous ones.
 *
 * @param tls null for plaintext connections
 * @param token sent with every request; null for none
 * @param tokenFile the file from which the token was read, and is reloaded; null if the token is fixed
 */
public record Access(
        @Nullable Tls tls, @Nullable String token, @Nullable Path tokenFile) {
    /** No TLS and no token. */
    public static final Access OPEN = new Access(null, null);

    private static final int TOKEN_FILE_BYTES_MAX = 1 << 16;

    /** What stands before a token in a header, from which people copy it. */
    private static final Pattern SCHEME = Pattern.compile("^(authorization:\\s*)?bearer\\s+", Pattern.CASE_INSENSITIVE);

    /** What {@code statehousectl token create --json} prints. */
    private static final Pattern JSON = Pattern.compile("^\\{.*\"token\"\\s*:\\s*\"([^\"]+)\".*\\}$", Pattern.DOTALL);

    /** Takes the quotes and blanks around a token away, and refuses what no token has: it comes from where it was copied. */
    public Access {
        token = token == null ? null : bare(token);
        if (token != null) {
            token.codePoints()
                    .filter(c -> c <= ' ' || c > '~')
                    .mapToObj(Character::toString)
                    .findFirst()
                    .ifPresent(character -> {
                        throw new IllegalArgumentException("the token has the character '" + Printable.of(character)
                                + "', which no token has; copy it again from where it was made");
                    });
        }
    }

    /** Creates an instance with a fixed token, or none. */
    public Access(@Nullable Tls tls, @Nullable String token) {
        this(tls, token, null);
    }

    private static String bare(String text) {
        String token = JSON.matcher(Quotes.without(text)).replaceFirst("$1");
        return SCHEME.matcher(token).replaceFirst("");
    }

    /** Returns an instance that uses TLS and sends no token. */
    public static Access of(Tls tls) {
        return new Access(tls, null);
    }

    /** Returns a copy that uses this TLS configuration. */
    public Access tls(Tls files) {
        return new Access(files, token, tokenFile);
    }

    /** Returns a copy that sends this token. */
    public Access token(String shown) {
        return new Access(tls, shown);
    }

    /**
     * Returns a copy that sends the token in a file, and reloads it when the file changes.
     *
     * @throws IllegalArgumentException if the file cannot be read, or holds no token or more than one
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
                        "the token file " + file + " holds more than one word; it must hold a token and nothing else");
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
     * Reads the environment. {@code STATEHOUSE_TLS_CA}, {@code STATEHOUSE_TLS_CERT} and {@code STATEHOUSE_TLS_KEY} name
     * PEM files; {@code STATEHOUSE_TLS} set to {@code true} alone enables TLS with the JDK's default CAs.
     * {@code STATEHOUSE_TOKEN} is a token, {@code STATEHOUSE_TOKEN_FILE} a file that holds one; an empty one is no token, as
     * an empty variable is none, for nodes that ask for none.
     *
     * @throws IllegalArgumentException if they do not fit together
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

    /** A word that is not understood must not mean plain text. */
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

    /** Never the token. */
    @Override
    public String toString() {
        return "Access[tls=" + tls + ", token=" + (token == null ? "none" : "********") + "]";
    }
}
