package io.statehouse.cluster.fault;

import io.statehouse.cluster.SeaweedFs;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.SplittableRandom;

/** A proxy in front of an S3 server that can stall: connections are accepted, and no byte passes. */
public final class BucketProxy implements AutoCloseable {
    private final SeaweedFs server;
    private final TcpProxy proxy;

    public BucketProxy(SeaweedFs server) {
        this.server = server;
        var target = new InetSocketAddress(
                server.endpoint().getHost(), server.endpoint().getPort());
        this.proxy = TcpProxy.to(target, new SplittableRandom(1));
    }

    /** Returns the variables of a node that archives to a prefix through this proxy. */
    public Map<String, String> archivingTo(String prefix) {
        Map<String, String> environment = server.archivingTo(prefix);
        environment.put(
                "STATEHOUSE_ARCHIVE_S3_ENDPOINT",
                "http://127.0.0.1:" + proxy.address().getPort());
        return environment;
    }

    public void stall() {
        proxy.setWeather(TcpProxy.Weather.silent());
    }

    public void resume() {
        proxy.setWeather(TcpProxy.Weather.FAIR);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
