package io.statehouse.node.archive;

import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.node.proxy.ProxyRules;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

/** Translates the AWS SDK's exceptions into messages that name the cause and the remedy. */
final class S3Errors {
    private static final Pattern SSO = Pattern.compile("(?i)\\bsso(oidc)?\\b");

    private static final URI AWS = URI.create("https://s3.amazonaws.com");

    private S3Errors() {}

    static IOException noCredentials(Bucket bucket, RuntimeException failure) {
        String reason = CredentialChain.reasonOf(failure);
        String remedy = SSO.matcher(reason).find()
                ? "run aws sso login as the user of this process"
                : "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or provide an AWS profile or role";
        return new IOException(bucket.url() + ": no credentials (" + reason + "); " + remedy, failure);
    }

    static IOException of(Bucket bucket, String action, RuntimeException failure) {
        String reason = failure instanceof AwsServiceException response && response.awsErrorDetails() != null
                ? rejection(bucket, action, response)
                : noResponse(bucket, failure);
        return new IOException(bucket.url() + ": " + reason, failure);
    }

    private static String rejection(Bucket bucket, String action, AwsServiceException response) {
        AwsErrorDetails error = response.awsErrorDetails();
        String code = Objects.requireNonNullElse(error.errorCode(), "");
        String detail = " (HTTP " + response.statusCode() + (code.isEmpty() ? "" : " " + code)
                + (error.errorMessage() == null ? "" : ": " + error.errorMessage()) + ")";
        return switch (code) {
            case "NoSuchBucket" -> "no such bucket at " + server(bucket) + "; create it, or correct the URL";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" ->
                "the credentials were rejected; check the access key, secret and session token" + detail;
            case "AccessDenied" -> "access denied; the credentials need " + action + detail;
            case "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException" ->
                "wrong region; set archive.s3.region"
                        + error.sdkHttpResponse()
                                .firstMatchingHeader("x-amz-bucket-region")
                                .map(region -> " to " + region)
                                .orElse("")
                        + detail;
            case "RequestTimeTooSkewed" -> "this machine's clock differs too much from the server's" + detail;
            default -> server(bucket) + " rejected " + action + detail;
        };
    }

    private static String noResponse(Bucket bucket, RuntimeException failure) {
        if (failure instanceof ApiCallTimeoutException || causeOf(failure, SocketTimeoutException.class) != null) {
            return server(bucket) + " did not respond in time";
        }
        Throwable unknownHost = causeOf(failure, UnknownHostException.class);
        if (unknownHost != null) {
            return "cannot reach " + server(bucket) + ": unknown host " + unknownHost.getMessage();
        }
        Throwable tls = causeOf(failure, SSLException.class);
        if (tls != null) {
            return "TLS to " + server(bucket) + " failed: " + tls.getMessage()
                    + "; for a private CA, set -Djavax.net.ssl.trustStore in STATEHOUSE_JVM_OPTS";
        }
        Throwable io = causeOf(failure, IOException.class);
        return io == null
                ? Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                : "cannot reach " + server(bucket) + ": " + io.getMessage();
    }

    private static String server(Bucket bucket) {
        return Objects.toString(bucket.endpoint(), "AWS S3") + proxy(bucket);
    }

    private static String proxy(Bucket bucket) {
        URI target = Objects.requireNonNullElse(bucket.endpoint(), AWS);
        try {
            ProxyRules.Server proxy = ProxyRules.ofProcess().select(target);
            return proxy == null ? "" : " through the proxy " + proxy;
        } catch (IOException e) {
            // The request has failed for the same reason.
            return "";
        }
    }

    private static @Nullable Throwable causeOf(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return cause;
            }
        }
        return null;
    }
}
