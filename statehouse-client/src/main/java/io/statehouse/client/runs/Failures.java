package io.statehouse.client.runs;

import io.statehouse.client.StatehouseException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Classifies exceptions by their causes, without linking to any provider's SDK. */
final class Failures {
    private static final int CAUSES_MAX = 16;

    /** The accessors of the OpenAI, Anthropic and AWS SDKs, of Spring's HTTP clients, and of Google's SDK. */
    private static final List<String> STATUS_ACCESSORS = List.of("statusCode", "getStatusCode", "code");

    private static final Pattern STATUS = Pattern.compile("(?:HTTP )?([1-5][0-9][0-9])\\b");

    private Failures() {}

    /** Returns false only if the provider certainly did no work for a model call that failed. */
    static boolean mayBeBilled(Throwable error) {
        for (Throwable cause : causes(error)) {
            int status = status(cause);
            if (status > 0) {
                boolean isRejected = status / 100 == 4 && status != 408 && status != 499;
                return !isRejected && status != 503 && status != 529;
            }
            if (isConnectFailure(cause)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether an exception was caused by an unreachable cluster. */
    static boolean isOutage(Throwable error) {
        return causes(error).stream()
                .anyMatch(cause -> cause instanceof StatehouseException.Unavailable
                        || cause instanceof StatehouseException.OutcomeUnknown);
    }

    /** Returns an exception and its causes, outermost first. */
    static List<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }

    private static boolean isConnectFailure(Throwable error) {
        return error instanceof ConnectException
                || error instanceof NoRouteToHostException
                || error instanceof UnknownHostException
                || error instanceof UnresolvedAddressException
                || error instanceof SSLHandshakeException
                || error instanceof SSLPeerUnverifiedException
                || error.getClass().getSimpleName().endsWith("ConnectTimeoutException")
                || (error instanceof SocketTimeoutException
                        && "connect timed out".equalsIgnoreCase(error.getMessage()));
    }

    /** Returns the HTTP status of an exception, or 0. */
    private static int status(Throwable error) {
        // Spring AI's own exceptions have the status only in their message.
        Stream<String> texts = error.getClass().getSimpleName().endsWith("TransientAiException")
                ? Stream.of(String.valueOf(error.getMessage()))
                : STATUS_ACCESSORS.stream().map(accessor -> read(error, accessor));
        return texts.map(STATUS::matcher)
                .filter(Matcher::lookingAt)
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .findFirst()
                .orElse(0);
    }

    private static String read(Throwable error, String accessor) {
        try {
            return String.valueOf(error.getClass().getMethod(accessor).invoke(error));
        } catch (ReflectiveOperationException absent) {
            return "";
        }
    }
}
