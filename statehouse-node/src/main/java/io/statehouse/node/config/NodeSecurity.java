package io.statehouse.node.config;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.raft.tls.TlsFiles;
import io.statehouse.statemachine.Sha256;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The TLS and authentication settings of a node.
 *
 * @param api the TLS files for the API and HTTP ports, or null for plaintext
 * @param wantsClientCertificate whether callers of the API and HTTP must present a certificate
 * @param raft the TLS files for traffic between members, or null for plaintext
 * @param tokens null if authentication is disabled
 * @param oidc null if people cannot sign in
 */
public record NodeSecurity(
        @Nullable TlsFiles api,
        boolean wantsClientCertificate,
        @Nullable TlsFiles raft,
        @Nullable Tokens tokens,
        @Nullable NodeOidc oidc) {
    private static final int BOOTSTRAP_CHARACTERS_MIN = 32;

    /**
     * The settings of token authentication.
     *
     * @param bootstrap a secret that can create and revoke tokens; empty if none
     * @param owner the admin token of a node in local mode, which is not stored in the cluster; empty if none
     * @param adminSha256 the hash of an admin token that is not stored in the cluster; empty if none
     * @param separatesDuties whether callers are barred from deciding their own approval requests
     */
    public record Tokens(String bootstrap, String owner, String adminSha256, boolean separatesDuties) {
        /** Omits the secrets. */
        @Override
        public String toString() {
            return bootstrap.isEmpty() ? "tokens" : "tokens, and a bootstrap secret";
        }
    }

    static NodeSecurity from(Settings settings) {
        TlsFiles api = files(settings, Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CA);
        boolean wantsClientCertificate = settings.isOn(Setting.TLS_CLIENT_AUTH);
        if (wantsClientCertificate && (api == null || api.authorities() == null)) {
            throw new ConfigException(settings.name(Setting.TLS_CLIENT_AUTH) + " is on, which needs "
                    + Setting.TLS_CERT.key() + ", " + Setting.TLS_KEY.key() + " and " + Setting.TLS_CA.key());
        }
        TlsFiles raft = raftFiles(settings);
        return new NodeSecurity(api, wantsClientCertificate, raft, tokens(settings), NodeOidc.from(settings));
    }

    static @Nullable TlsFiles raftFiles(Settings settings) {
        TlsFiles raft = files(settings, Setting.RAFT_TLS_CERT, Setting.RAFT_TLS_KEY, Setting.RAFT_TLS_CA);
        if (raft != null && raft.authorities() == null) {
            throw new ConfigException(settings.name(Setting.RAFT_TLS_CERT) + " is set without "
                    + Setting.RAFT_TLS_CA.key() + "; members accept only certificates signed by a configured CA");
        }
        return raft;
    }

    /** Returns the security of a single node that serves the holder of one token. */
    static NodeSecurity ofOwner(String token) {
        return new NodeSecurity(null, false, null, new Tokens("", token, "", false), null);
    }

    /** Returns whether this is a node in local mode that requires its owner's token. */
    public boolean hasOwner() {
        return tokens != null && !tokens.owner().isEmpty();
    }

    /** Returns who may call the Raft port. A node with an owner has no peers, so nobody may. */
    public MemberTls memberTls() {
        return hasOwner() ? MemberTls.CLOSED : MemberTls.of(raft);
    }

    private static @Nullable Tokens tokens(Settings settings) {
        String bootstrap = settings.text(Setting.AUTH_BOOTSTRAP);
        String adminSha256 = adminSha256(settings);
        boolean separatesDuties = settings.isOn(Setting.AUTH_SEPARATE_DUTIES);
        if (!settings.isOn(Setting.AUTH)) {
            if (separatesDuties) {
                throw new ConfigException(settings.name(Setting.AUTH_SEPARATE_DUTIES) + " is on, but "
                        + Setting.AUTH.key() + " is off, so callers have no names; turn it on");
            }
            if (!bootstrap.isEmpty()) {
                throw new ConfigException(settings.name(Setting.AUTH_BOOTSTRAP) + " is set, but " + Setting.AUTH.key()
                        + " is off; turn it on, or remove the secret");
            }
            return null;
        }
        if (!bootstrap.isEmpty() && bootstrap.length() < BOOTSTRAP_CHARACTERS_MIN) {
            throw new ConfigException(settings.name(Setting.AUTH_BOOTSTRAP) + " has fewer than "
                    + BOOTSTRAP_CHARACTERS_MIN + " characters; generate one with: openssl rand -hex 32");
        }
        return new Tokens(bootstrap, "", adminSha256, separatesDuties);
    }

    private static String adminSha256(Settings settings) {
        String hash = settings.text(Setting.AUTH_ADMIN_SHA256).toLowerCase(Locale.ROOT);
        if (hash.isEmpty()) {
            return hash;
        }
        String name = settings.name(Setting.AUTH_ADMIN_SHA256);
        if (!settings.isOn(Setting.AUTH)) {
            throw new ConfigException(
                    name + " is set, but " + Setting.AUTH.key() + " is off; turn it on, or remove the hash");
        }
        if (!hash.matches("[0-9a-f]{64}")) {
            throw new ConfigException(name + " is not 64 hexadecimal digits; use the first word that sha256sum prints");
        }
        // Hashing an unset shell variable would otherwise make a caller without a secret the admin.
        if (hash.equals(HexFormat.of().formatHex(Sha256.of(new byte[0])))) {
            throw new ConfigException(name + " is the hash of an empty token; generate one with: openssl rand -hex 32");
        }
        return hash;
    }

    /** A malformed secret only causes a warning: a node that has run with it must restart, and other tokens work. */
    static List<String> warnings(Settings settings) {
        boolean isSent = settings.text(Setting.AUTH_BOOTSTRAP).chars().allMatch(c -> c > ' ' && c <= '~');
        return isSent
                ? List.of()
                : List.of(settings.name(Setting.AUTH_BOOTSTRAP)
                        + " contains a space or another character that is invalid in a token; a comment must be on"
                        + " its own line");
    }

    /** Rejects incomplete TLS settings, which would look secure but leave the port in plaintext. */
    private static @Nullable TlsFiles files(Settings settings, Setting certificate, Setting key, Setting authorities) {
        boolean hasAll = isSet(settings, certificate) && isSet(settings, key);
        if (!hasAll) {
            for (Setting given : List.of(certificate, key, authorities)) {
                if (isSet(settings, given)) {
                    throw new ConfigException(settings.name(given) + " is set, but TLS needs both " + certificate.key()
                            + " and " + key.key() + ifMeantForClients(settings, given));
                }
            }
            return null;
        }
        return new TlsFiles(
                settings.path(certificate),
                settings.path(key),
                isSet(settings, authorities) ? settings.path(authorities) : null);
    }

    /** Returns a hint for the CA variable, which clients also read and which may have been set for them. */
    private static String ifMeantForClients(Settings settings, Setting given) {
        return given == Setting.TLS_CA && settings.name(given).contains(given.env())
                ? "; clients read " + given.env() + ", too: unset it here if it was meant for them"
                : "";
    }

    private static boolean isSet(Settings settings, Setting setting) {
        return !settings.text(setting).isEmpty();
    }

    /** Returns the expiry of each certificate by setting name; null for one whose files are unusable. */
    public Map<String, @Nullable Instant> certificateEnds() {
        Map<String, @Nullable Instant> ends = new TreeMap<>();
        if (api != null) {
            ends.put(Setting.TLS_CERT.key(), end(api));
        }
        if (raft != null) {
            ends.put(Setting.RAFT_TLS_CERT.key(), end(raft));
        }
        return ends;
    }

    private static @Nullable Instant end(TlsFiles files) {
        try {
            return files.validUntil();
        } catch (IOException | GeneralSecurityException e) {
            // The node keeps using the previously loaded certificate and logs the reason.
            return null;
        }
    }

    void requireApiTls(Setting setting, HostPort address) {
        if (api == null && !address.isLoopback()) {
            throw new ConfigException(setting.key() + " " + address
                    + " is reachable from other machines without TLS; set " + Setting.TLS_CERT.key() + " and "
                    + Setting.TLS_KEY.key() + ", bind to loopback, or pass --insecure");
        }
    }

    void requireRaftTls(HostPort address) {
        if (raft == null && !address.isLoopback()) {
            throw new ConfigException(
                    Setting.RAFT_ADDR.key() + " " + address + " is reachable from other machines without TLS; set "
                            + Setting.RAFT_TLS_CERT.key() + ", " + Setting.RAFT_TLS_KEY.key() + " and "
                            + Setting.RAFT_TLS_CA.key() + ", bind to loopback, or pass --insecure");
        }
    }
}
