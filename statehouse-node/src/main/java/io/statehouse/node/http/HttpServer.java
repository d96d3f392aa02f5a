package io.statehouse.node.http;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.connect.ConnectCalls;
import io.statehouse.node.connect.McpCalls;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.ServedMethods;
import io.statehouse.node.grpc.call.CallDependencies;
import io.statehouse.node.grpc.endpoint.Services;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.security.ApiTls;
import io.statehouse.node.security.ProtoAccessRules;
import io.statehouse.raft.Leadership;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.time.Duration;
import java.util.Set;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;

/** Serves a node's HTTP port: liveness, readiness, metrics, the dashboard, and Connect, MCP and JSON-RPC calls. */
public final class HttpServer implements AutoCloseable {
    private static final int THREADS_MAX = 16;

    /** Single sign-on proxies add cookies and ID tokens of tens of kilobytes. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    private static final int ACCEPT_QUEUE_MAX = 64;
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);
    private static final Set<String> OWN_PAGES = Set.of("/healthz", "/readyz", "/health", "/metrics");
    private static final String SIGN_IN = "/statehouse.v1.SignInService/";
    private static final String LEADER_HEADER = "statehouse-leader";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final Server server;
    private final ServerConnector connector;
    private final ConnectCalls connect;

    public HttpServer(
            NodeConfig config,
            @Nullable ApiTls door,
            Services services,
            CallDependencies dependencies,
            ServedMethods served) {
        QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX);
        threads.setName("statehouse-http");
        server = new Server(threads);
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setRequestHeaderSize(HEADER_BYTES_MAX);
        configuration.setSendServerVersion(false);
        configuration.setSendDateHeader(false);
        connector = new ServerConnector(server, factories(door, new HttpConnectionFactory(configuration)));
        connector.setHost(config.httpAddress().host());
        connector.setPort(config.httpAddress().port());
        connector.setAcceptQueueSize(ACCEPT_QUEUE_MAX);
        connector.setIdleTimeout(IDLE_MAX.toMillis());
        connector
                .getSelectorManager()
                .addEventListener(new HttpConnections(dependencies.shares().httpConnections()));
        server.addConnector(connector);
        connect = new ConnectCalls(served, services.agents().waiters());
        server.setHandler(new Pages(config, services, dependencies, connect));
        server.setErrorHandler(new OneLineErrors());
        server.setStopTimeout(config.limits().shutdownGrace().toMillis());
    }

    private static ConnectionFactory[] factories(@Nullable ApiTls door, HttpConnectionFactory http) {
        if (door == null) {
            return new ConnectionFactory[] {http};
        }
        SslContextFactory.Server tls = new SslContextFactory.Server();
        tls.setSslContext(door.certificates().context());
        tls.setNeedClientAuth(door.wantsClientCertificate());
        // Disable the SNI host check, which rejects a Host that is not in the certificate, such as the pod IP that
        // Kubernetes probes use. BrowserOriginPolicy decides which host names are allowed.
        http.getHttpConfiguration().addCustomizer(new SecureRequestCustomizer(false));
        return new ConnectionFactory[] {new SslConnectionFactory(tls, http.getProtocol()), http};
    }

    public void start() throws Exception {
        server.start();
    }

    public int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the HTTP server did not stop", e);
        } finally {
            connect.close();
        }
    }

    /** Routes requests to the probes, the metrics, the dashboard or one of the API protocols. */
    private static final class Pages extends Handler.Abstract {
        private final NodeConfig config;
        private final Services services;
        private final CallDependencies node;
        private final BrowserOriginPolicy originPolicy;
        private final @Nullable DashboardFiles dashboard;
        private final ConnectCalls connect;
        private final @Nullable McpCalls mcp;
        private final RpcPage rpc;

        private Pages(NodeConfig config, Services services, CallDependencies node, ConnectCalls connect) {
            this.config = config;
            this.services = services;
            this.node = node;
            this.originPolicy = new BrowserOriginPolicy(
                    config.agents().hosts(), config.agents().origins());
            this.dashboard = config.hasDashboard() ? new DashboardFiles(config) : null;
            this.connect = connect;
            this.mcp = config.agents().hasMcp() ? new McpCalls(connect) : null;
            this.rpc = new RpcPage(services.agents(), node, config.limits());
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            String path = Request.getPathInContext(request);
            if (!OWN_PAGES.contains(path)) {
                call(request, response, callback);
                return true;
            }
            if (!HttpMethod.GET.is(request.getMethod()) && !HttpMethod.HEAD.is(request.getMethod())) {
                response.getHeaders().put(new HttpField(HttpHeader.ALLOW, "GET, HEAD"));
                RpcPage.refuseUnread(response, callback, HttpStatus.METHOD_NOT_ALLOWED_405, "only GET\n");
                return true;
            }
            switch (path) {
                case "/healthz" -> RpcPage.respondText(response, callback, HttpStatus.OK_200, "ok\n");
                case "/readyz", "/health" -> respondReady(response, callback);
                // Metrics query the state, which blocks while a snapshot is installed. The waiter threads keep the
                // probe threads and one processor free, however many scrapes arrive.
                case "/metrics" ->
                    services.agents()
                            .waiters()
                            .of(FairShareLimiter.host(
                                    request.getConnectionMetaData().getRemoteSocketAddress()))
                            .execute(() -> respondMetrics(request, response, callback));
                default -> throw new IllegalStateException("a handler produced no response");
            }
            return true;
        }

        private void call(Request request, Response response, Callback callback) {
            if (!originPolicy.admit(request, response, callback)) {
                return;
            }
            String path = Request.getPathInContext(request);
            if (dashboard != null && dashboard.handles(request)) {
                dashboard.handle(request, response, callback);
            } else if (config.agents().isDashboardReadOnly()
                    && BrowserOriginPolicy.isFromOwnPage(request)
                    && !connect.isRead(path)
                    && !(path.startsWith(SIGN_IN) && connect.handles(path))) {
                RpcPage.refuseUnread(
                        response,
                        callback,
                        HttpStatus.FORBIDDEN_403,
                        "the dashboard is read-only (http.dashboard.readonly); use statehousectl or a client\n");
            } else if (connect.handles(path)) {
                nameOtherLeader(response);
                connect.handle(request, response, callback);
            } else if (!path.equals(McpCalls.PATH)) {
                rpc.handle(request, response, callback);
            } else if (mcp != null) {
                mcp.handle(request, response, callback);
            } else {
                RpcPage.refuseUnread(
                        response,
                        callback,
                        HttpStatus.NOT_FOUND_404,
                        "MCP is not served here; http.mcp=true (STATEHOUSE_HTTP_MCP) turns it on\n");
            }
        }

        /** Tells the client that another node is the leader, so that it can try its other addresses. */
        private void nameOtherLeader(Response response) {
            try {
                Leadership known = node.log().leadership();
                Member leader = known.leader();
                if (leader != null && !leader.id().equals(known.self().id())) {
                    response.getHeaders().put(LEADER_HEADER, leader.id());
                }
            } catch (LogException e) {
                // The log is not running, so no leader is known.
            }
        }

        private void respondMetrics(Request request, Response response, Callback callback) {
            try {
                NodeMetrics metrics = node.metrics();
                boolean isNamed = mayNameNamespaces(request);
                String page = isNamed ? metrics.scrape() + metrics.scrapeNamespaces() : metrics.scrape();
                RpcPage.write(response, callback, HttpStatus.OK_200, PROMETHEUS, page);
            } catch (ServiceException e) {
                int status = HttpStatus.FORBIDDEN_403;
                if (e.kind() == ErrorKind.NOT_READY) {
                    status = HttpStatus.SERVICE_UNAVAILABLE_503;
                } else if (e.kind() != ErrorKind.PERMISSION_DENIED) {
                    status = HttpStatus.UNAUTHORIZED_401;
                    response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
                }
                RpcPage.respondText(response, callback, status, e.text() + "\n");
            } catch (LogException e) {
                RpcPage.respondText(
                        response, callback, HttpStatus.SERVICE_UNAVAILABLE_503, "the state is not open yet\n");
            } catch (RuntimeException | Error e) {
                callback.failed(e);
            }
        }

        /**
         * Returns whether the caller may see namespace names, which requires read access to all namespaces. Throws if
         * the caller may not read metrics at all.
         */
        private boolean mayNameNamespaces(Request request) {
            String shown = request.getHeaders().get(HttpHeader.AUTHORIZATION);
            AccessPolicy policy = node.policy();
            if (shown == null && config.areMetricsOpen() && !policy.equals(AccessPolicy.OPEN)) {
                return false;
            }
            Trace trace = Trace.parse(request.getHeaders().get("traceparent"));
            var arrival = new AccessPolicy.Arrival(
                    ProtoAccessRules.METRICS,
                    shown,
                    Request.getRemoteAddr(request),
                    trace == null ? Trace.NONE : trace);
            var caller = new CallContext(policy.admit(arrival), CallContext.Hop.FREE, Long.MAX_VALUE);
            return policy.permits(caller, Role.READER, Grant.EVERYWHERE);
        }

        private void respondReady(Response response, Callback callback) {
            String reason = services.health().whyNotReady();
            if (reason == null) {
                RpcPage.respondText(response, callback, HttpStatus.OK_200, "ok\n");
            } else {
                RpcPage.respondText(
                        response, callback, HttpStatus.SERVICE_UNAVAILABLE_503, "not ready: " + reason + "\n");
            }
        }
    }
}
