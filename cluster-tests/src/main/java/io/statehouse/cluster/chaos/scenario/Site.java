package io.statehouse.cluster.chaos.scenario;

import io.statehouse.cluster.Ground;
import io.statehouse.cluster.chaos.scenario.Shape.Tool;
import io.statehouse.cluster.fault.FakeClock;
import io.statehouse.cluster.fault.LoopDisk;
import io.statehouse.cluster.fault.MemberNames;
import io.statehouse.cluster.fault.NetworkLab;
import io.statehouse.cluster.fault.TcpProxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The hosts, disks and proxies built for a {@link Shape}. Nodes are numbered from 1. */
public final class Site implements Ground, AutoCloseable {
    private final Shape shape;
    private final IntFunction<RandomGenerator> chance;
    private final List<LoopDisk> disks = new ArrayList<>();
    private final List<FakeClock> clocks = new ArrayList<>();
    private final Map<Integer, TcpProxy> clientProxies = new HashMap<>();
    private final Map<Direction, TcpProxy> peerProxies = new HashMap<>();
    private final @Nullable NetworkLab network;
    private @Nullable MemberNames names;

    private record Direction(int from, int to) {}

    private Site(Shape shape, @Nullable NetworkLab network, IntFunction<RandomGenerator> chance) {
        this.shape = shape;
        this.network = network;
        this.chance = chance;
    }

    /**
     * Builds the site.
     *
     * @param directory where the disks are stored
     * @param chance provides a random generator for each proxy number
     */
    public static Site build(Shape shape, Path directory, IntFunction<RandomGenerator> chance) {
        var network = shape.has(Tool.CABLES) ? NetworkLab.build(shape.size()) : null;
        var site = new Site(shape, network, chance);
        try {
            for (int node = 1; node <= shape.size() && shape.has(Tool.DISKS); node++) {
                site.disks.add(LoopDisk.make(directory, "disk-" + node, shape.diskMegabytes()));
            }
            for (int node = 1; node <= shape.size() && shape.has(Tool.CLOCKS); node++) {
                site.clocks.add(FakeClock.at(directory.resolve("clock-" + node)));
            }
            if (shape.has(Tool.NAMES)) {
                site.names = MemberNames.in(directory, shape.size());
            }
            return site;
        } catch (RuntimeException e) {
            site.close();
            throw e;
        }
    }

    public Map<String, String> settings() {
        var settings = new HashMap<>(shape.settings());
        if (shape.has(Tool.CABLES) || names != null) {
            settings.put("STATEHOUSE_INSECURE", "true");
        }
        return settings;
    }

    @Override
    public int size() {
        return shape.size();
    }

    @Override
    public boolean hasMembersFile() {
        return shape.hasMembersFile();
    }

    @Override
    public String host(int node) {
        return network == null ? Ground.super.host(node) : network.address(node);
    }

    @Override
    public List<String> commandPrefix(int node) {
        return network == null ? Ground.super.commandPrefix(node) : network.commandPrefix(node);
    }

    @Override
    public String raftHost(int node) {
        return names == null ? host(node) : names.nameOf(node);
    }

    @Override
    public Map<String, String> environment(int node) {
        var environment = new HashMap<String, String>();
        if (!clocks.isEmpty()) {
            environment.putAll(clocks.get(node - 1).environment());
        }
        if (names != null) {
            environment.putAll(names.environment(node));
        }
        return environment;
    }

    @Override
    public Path dataDirectory(int node, Path usual) {
        // A subdirectory, so that the node does not see lost+found.
        return disks.isEmpty() ? usual : disks.get(node - 1).directory().resolve("data");
    }

    @Override
    public String reachedAt(int node, String api) {
        if (!shape.has(Tool.CLIENT_PROXIES)) {
            return api;
        }
        var proxy = TcpProxy.on(harness(), addressOf(api), chance.apply(node));
        clientProxies.put(node, proxy);
        return harness() + ":" + proxy.address().getPort();
    }

    @Override
    public void raftAddresses(List<String> addresses) {
        if (!shape.has(Tool.PEER_PROXIES)) {
            return;
        }
        for (int from = 1; from <= addresses.size(); from++) {
            for (int to = 1; to <= addresses.size(); to++) {
                if (from != to) {
                    int number = from * addresses.size() + to;
                    var target = addressOf(addresses.get(to - 1));
                    var proxy = TcpProxy.on(harness(), target, chance.apply(number));
                    peerProxies.put(new Direction(from, to), proxy);
                    network().divert(from, target, proxy.address());
                }
            }
        }
    }

    private String harness() {
        return network == null ? "127.0.0.1" : network.harnessAddress();
    }

    private static InetSocketAddress addressOf(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new InetSocketAddress(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    }

    /** The network between the nodes; host numbers are node numbers. */
    public NetworkLab network() {
        return Objects.requireNonNull(network, "the shape of this case has no network");
    }

    public LoopDisk disk(int node) {
        if (disks.isEmpty()) {
            throw new IllegalStateException("the shape of this case has no disks");
        }
        return disks.get(node - 1);
    }

    public FakeClock clock(int node) {
        if (clocks.isEmpty()) {
            throw new IllegalStateException("the shape of this case has no clocks");
        }
        return clocks.get(node - 1);
    }

    public MemberNames names() {
        return Objects.requireNonNull(names, "the shape of this case has no host names");
    }

    /** Returns the proxy in front of a node's API. */
    public TcpProxy clientProxy(int node) {
        return Objects.requireNonNull(clientProxies.get(node), "the shape of this case has no client proxies");
    }

    /** Returns all proxies between members. */
    public List<TcpProxy> peerProxies() {
        return List.copyOf(peerProxies.values());
    }

    /** Returns the proxies for a node's outgoing and incoming peer connections. */
    public List<TcpProxy> peerProxiesOf(int node) {
        return peerProxies.entrySet().stream()
                .filter(proxy -> proxy.getKey().from() == node || proxy.getKey().to() == node)
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public void close() {
        clientProxies.values().forEach(TcpProxy::close);
        peerProxies.values().forEach(TcpProxy::close);
        if (network != null) {
            network.close();
        }
        disks.forEach(LoopDisk::close);
    }
}
