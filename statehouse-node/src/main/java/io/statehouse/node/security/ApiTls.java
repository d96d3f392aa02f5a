package io.statehouse.node.security;

import io.statehouse.node.config.NodeSecurity;
import io.statehouse.raft.tls.LiveCertificates;
import io.statehouse.raft.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration of the gRPC and HTTP ports.
 *
 * @param certificates this node's certificate and the authorities that it trusts
 * @param wantsClientCertificate whether callers must present a certificate
 */
public record ApiTls(LiveCertificates certificates, boolean wantsClientCertificate) {
    /** Returns the configured TLS settings, or null if TLS is off. */
    public static @Nullable ApiTls of(NodeSecurity security) {
        TlsFiles files = security.api();
        return files == null ? null : new ApiTls(LiveCertificates.of(files), security.wantsClientCertificate());
    }
}
