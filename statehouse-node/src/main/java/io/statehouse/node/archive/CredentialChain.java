package io.statehouse.node.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** Tries the sources of the SDK's default chain in the same order, and reports why each configured one failed, with its causes. */
final class CredentialChain implements AwsCredentialsProvider, SdkAutoCloseable {
    private static final int CAUSES_MAX = 4;

    /** The SDK continues this message with a dump of the profile files. */
    private static final String EMPTY_PROFILE = "Profile file contained no credentials";

    private final List<Source> sources = sources();
    private final Map<Source, AwsCredentialsProvider> providers = new ConcurrentHashMap<>();
    private volatile @Nullable AwsCredentialsProvider working;

    private record Source(String name, boolean isConfigured, Supplier<AwsCredentialsProvider> provider) {}

    private static List<Source> sources() {
        return List.of(
                new Source(
                        "Java properties",
                        System.getProperty(SdkSystemSetting.AWS_ACCESS_KEY_ID.property()) != null,
                        SystemPropertyCredentialsProvider::create),
                new Source(
                        "environment",
                        isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID, SdkSystemSetting.AWS_SECRET_ACCESS_KEY),
                        EnvironmentVariableCredentialsProvider::create),
                new Source(
                        "web identity",
                        isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE, SdkSystemSetting.AWS_ROLE_ARN),
                        WebIdentityTokenFileCredentialsProvider::create),
                new Source(
                        "profile " + ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow(),
                        true,
                        ProfileCredentialsProvider::create),
                new Source(
                        "container role",
                        isSet(
                                SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,
                                SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI),
                        () -> ContainerCredentialsProvider.builder().build()),
                new Source("instance role", true, InstanceProfileCredentialsProvider::create));
    }

    private static boolean isSet(SdkSystemSetting... settings) {
        return Stream.of(settings).anyMatch(setting -> setting.getStringValue().isPresent());
    }

    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentialsProvider known = working;
        // A source that fails later is not replaced by another identity.
        return known == null ? search() : known.resolveCredentials();
    }

    private synchronized AwsCredentials search() {
        List<String> reasons = new ArrayList<>();
        for (Source source : sources) {
            if (!source.isConfigured()) {
                continue;
            }
            try {
                AwsCredentialsProvider provider =
                        providers.computeIfAbsent(source, key -> key.provider().get());
                AwsCredentials credentials = provider.resolveCredentials();
                working = provider;
                return credentials;
            } catch (RuntimeException e) {
                reasons.add(source.name() + ": " + reasonOf(e));
                // A provider remembers a failure to read its files, which may be corrected before the next attempt.
                close(providers.remove(source));
            }
        }
        throw SdkClientException.create(String.join("; ", reasons));
    }

    /** Returns the distinct messages of an exception and its causes, on one line. */
    static String reasonOf(Throwable failure) {
        var reason = new StringBuilder();
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            if (message.startsWith(EMPTY_PROFILE)) {
                return "not found, or without credentials";
            }
            String line = message.replaceAll("\\s+", " ").replaceFirst("[. ]+$", "");
            if (reason.indexOf(line) < 0) {
                reason.append(reason.isEmpty() ? "" : ": ").append(line);
            }
        }
        return reason.toString();
    }

    @Override
    public void close() {
        providers.values().forEach(CredentialChain::close);
    }

    private static void close(@Nullable AwsCredentialsProvider provider) {
        if (provider instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }
}
