package io.statehouse.raft.tls;

import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Accepts a call only if the caller's certificate names a node, and stores that name in the context. The same CA may
 * also sign certificates for API clients, which must not have access here.
 *
 * <p>Founding a cluster needs a URI of its own, which otherwise allows only reading identities.
 */
public final class NodeCheck implements ServerInterceptor {
    /** The gRPC service that reports a node's identity. */
    public static final String IDENTITY_SERVICE = "statehouse.raft.Identity";

    /** The gRPC service that lets an empty node found a cluster. */
    public static final String BOOTSTRAP_SERVICE = "statehouse.raft.Bootstrap";

    /** The prefix of the URI subject alternative name that identifies a node. The node id follows it. */
    static final String NODE_URI = "urn:statehouse:node:";

    private static final String BOOTSTRAP_URI = "urn:statehouse:bootstrap";
    private static final Context.Key<Set<String>> NODES = Context.key("statehouse-nodes");
    private static final int KIND_URI = 6;

    /** Returns the node ids in the current caller's certificate, or null if callers are not authenticated. */
    public static @Nullable Set<String> nodes() {
        return NODES.get();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Set<String> uris = urisOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        Set<String> nodes = uris.stream()
                .filter(uri -> uri.startsWith(NODE_URI))
                .map(uri -> uri.substring(NODE_URI.length()))
                .collect(Collectors.toUnmodifiableSet());
        String refusal =
                refusal(call.getMethodDescriptor().getServiceName(), !nodes.isEmpty(), uris.contains(BOOTSTRAP_URI));
        if (refusal != null) {
            call.close(Status.PERMISSION_DENIED.withDescription(refusal), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return Contexts.interceptCall(Context.current().withValue(NODES, nodes), call, headers, next);
    }

    private static @Nullable String refusal(@Nullable String service, boolean isNode, boolean mayBootstrap) {
        if (BOOTSTRAP_SERVICE.equals(service)) {
            return mayBootstrap
                    ? null
                    : "the caller's certificate may not found a cluster: it has no URI:" + BOOTSTRAP_URI;
        }
        return isNode || (mayBootstrap && IDENTITY_SERVICE.equals(service))
                ? null
                : "the caller's certificate names no node: it has no URI:" + NODE_URI + "ID";
    }

    private static Set<String> urisOf(@Nullable SSLSession session) {
        try {
            Certificate[] shown = session == null ? new Certificate[0] : session.getPeerCertificates();
            return shown.length > 0 && shown[0] instanceof X509Certificate certificate ? urisOf(certificate) : Set.of();
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return Set.of();
        }
    }

    private static Set<String> urisOf(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? Set.of()
                : names.stream()
                        .filter(name -> Integer.valueOf(KIND_URI).equals(name.get(0)))
                        .map(name -> String.valueOf(name.get(1)))
                        .collect(Collectors.toUnmodifiableSet());
    }
}
