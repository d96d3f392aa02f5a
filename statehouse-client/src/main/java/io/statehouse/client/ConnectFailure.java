package io.statehouse.client;

import io.grpc.Status;
import io.statehouse.proto.tls.TlsFault;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Explains a connection failure that gRPC reports only as "io exception" or similar.
 *
 * @param text the cause and the remedy
 * @param isMisconfigured whether a node is listening but its connection settings do not match the client's, so that retrying
 *     does not help
 */
record ConnectFailure(String text, boolean isMisconfigured) {
    private static final int CAUSES_MAX = 16;

    private static final TlsFault.Names NAMES = new TlsFault.Names(
            "the node",
            "--tls-ca or STATEHOUSE_TLS_CA",
            "--tls-cert and --tls-key or STATEHOUSE_TLS_CERT and STATEHOUSE_TLS_KEY");

    private static final String NO_GRPC =
            "the server does not speak gRPC; is this the HTTP port (http.addr), or another program's?";

    /**
     * Returns the explanation, or null if the status is not a recognized connection failure.
     *
     * @param sent whether any part of the call was handed to the network, which implies an established connection
     */
    static @Nullable ConnectFailure of(Status status, boolean sent) {
        Throwable failure = status.getCause();
        if (failure != null) {
            var fault = TlsFault.of(failure);
            if (fault.isPresent()) {
                // A node that requires a client certificate rejects the connection after the first bytes were sent, but
                // processes none of them.
                boolean isOfCertificate = fault.get().kind() != TlsFault.Kind.NO_TLS;
                return new ConnectFailure(fault.get().describe(NAMES), isOfCertificate || !sent);
            }
        }
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            String text = describe(cause);
            if (text != null) {
                return new ConnectFailure(text, false);
            }
            cause = cause.getCause();
        }
        String description = String.valueOf(status.getDescription());
        if (sent) {
            return null;
        }
        if (isClosedByPeer(description, failure)) {
            // gRPC lists the channel's handlers if the handshake was incomplete.
            if (description.contains("SslHandler")) {
                return new ConnectFailure("the node closed the connection during the TLS handshake", false);
            }
            return new ConnectFailure(
                    "the node closed the connection immediately, which usually means that it requires TLS;"
                            + " specify its CA with " + NAMES.authority(),
                    true);
        }
        return description.startsWith("Failed ALPN negotiation") ? new ConnectFailure(NO_GRPC, true) : null;
    }

    /** gRPC reports a close in several ways, depending on its timing and on whether it was a FIN or a reset. */
    private static boolean isClosedByPeer(String description, @Nullable Throwable cause) {
        String message = cause == null ? "" : String.valueOf(cause.getMessage());
        return description.startsWith("Network closed for unknown reason")
                || description.startsWith("Connection closing while performing protocol negotiation")
                || message.contains("Connection reset")
                || message.contains("Broken pipe");
    }

    private static @Nullable String describe(Throwable cause) {
        if (cause instanceof UnknownHostException || cause instanceof UnresolvedAddressException) {
            return "the host name does not resolve";
        }
        if (cause instanceof NoRouteToHostException) {
            return "there is no route to the host";
        }
        if (cause instanceof ConnectException) {
            String message = String.valueOf(cause.getMessage());
            return message.contains("refused") ? "connection refused" : "no connection: " + message;
        }
        if (cause instanceof SSLException) {
            return "no TLS connection: " + cause.getMessage();
        }
        return String.valueOf(cause.getMessage()).contains("First received frame was not SETTINGS") ? NO_GRPC : null;
    }
}
