package io.statehouse.cluster.fault;

import io.statehouse.cluster.Shell;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A simulated network of hosts, each in its own namespace, whose links can be cut in either direction.
 *
 * <p>The hosts attach to a bridge in a separate namespace, so that this machine's firewall does not interfere. This
 * process reaches them from an address on the same subnet. A cut drops packets silently, as a broken cable does, by
 * pointing the sender's neighbor entry at a nonexistent MAC address. Needs root and the {@code ip} command.
 */
public final class NetworkLab implements AutoCloseable {
    private static final String NOBODY = "02:00:00:00:00:fe";
    private static final int HARNESS_HOST = 254;
    private static final int LABS_MAX = 250;
    private static final int HOSTS_MAX = 200;
    private static final int PERCENT_MAX = 99;
    private static final int FALLBACK_METRIC = 1_000_000;

    private final int lab;
    private final List<String> macs = new ArrayList<>();
    private final Map<Direction, Integer> losses = new HashMap<>();

    private record Direction(int from, int to) {}

    private NetworkLab(int lab) {
        this.lab = lab;
    }

    /** Returns the reason that a lab cannot be built here, or an empty string. */
    public static String obstacle() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return "network namespaces need root";
        }
        return Shell.succeeds("ip", "netns", "list")
                ? ""
                : "the command ip (iproute2) is missing or cannot list namespaces";
    }

    /** Returns the reason that {@link #lose} and {@link #divert} cannot work here, or an empty string. */
    public static String filterObstacle() {
        return Shell.succeeds("iptables", "--version")
                ? ""
                : "the command iptables is missing; install it with: apt-get install -y iptables";
    }

    /** Builds hosts 1 to {@code hosts}, all connected. */
    public static NetworkLab build(int hosts) {
        if (hosts < 1 || hosts > HOSTS_MAX) {
            throw new IllegalArgumentException("a lab has 1 to " + HOSTS_MAX + " hosts, not " + hosts);
        }
        NetworkLab network = new NetworkLab(claimNumber());
        try {
            network.blockDefaultRoute();
            network.layBridge();
            for (int host = 1; host <= hosts; host++) {
                network.connect(host);
            }
            return network;
        } catch (RuntimeException e) {
            network.close();
            throw e;
        }
    }

    /** The address of a host, counted from 1. */
    public String address(int host) {
        return "10.211." + lab + "." + host;
    }

    /** Returns this process's address on the hosts' network. */
    public String harnessAddress() {
        return address(HARNESS_HOST);
    }

    /** Returns the prefix that runs a command on a host. */
    public List<String> commandPrefix(int host) {
        return List.of("ip", "netns", "exec", namespace(host));
    }

    /** Drops all packets from one host to another. The reverse direction is unaffected. */
    public void cut(int from, int to) {
        neighbour(from, to, NOBODY);
    }

    /** Undoes {@link #cut}. */
    public void heal(int from, int to) {
        neighbour(from, to, macs.get(to - 1));
    }

    public void part(int one, int other) {
        cut(one, other);
        cut(other, one);
    }

    /** Separates one host from all other hosts; this process still reaches it. */
    public void isolate(int host) {
        for (int other = 1; other <= macs.size(); other++) {
            if (other != host) {
                part(host, other);
            }
        }
    }

    public void healAll() {
        for (int from = 1; from <= macs.size(); from++) {
            for (int to = 1; to <= macs.size(); to++) {
                if (from != to) {
                    heal(from, to);
                }
            }
        }
    }

    /** Drops this percentage of the packets from one host to another; 0 stops the loss. */
    public void lose(int from, int to, int percent) {
        Integer before = losses.remove(new Direction(from, to));
        if (before != null) {
            filter(to, "-t filter -D " + loss(from, before));
        }
        if (percent > 0) {
            filter(to, "-t filter -A " + loss(from, percent));
            losses.put(new Direction(from, to), percent);
        }
    }

    /** Drops this percentage of the packets between all hosts. */
    public void loseEverywhere(int percent) {
        for (int from = 1; from <= macs.size(); from++) {
            for (int to = 1; to <= macs.size(); to++) {
                if (from != to) {
                    lose(from, to, percent);
                }
            }
        }
    }

    private String loss(int from, int percent) {
        if (percent > PERCENT_MAX) {
            throw new IllegalArgumentException("not a share of a hundred: " + percent);
        }
        return String.format(
                Locale.ROOT,
                "INPUT -s %s -m statistic --mode random --probability 0.%02d -j DROP",
                address(from),
                percent);
    }

    /** Counts the packets to a host that {@link #lose} has dropped under the current rules. */
    public long lostAt(int host) {
        return filter(host, "-nvxL INPUT")
                .lines()
                .filter(line -> line.contains("DROP"))
                .mapToLong(line -> Long.parseLong(line.strip().split("\\s+", 2)[0]))
                .sum();
    }

    /** Redirects a host's new connections from one address to another. */
    public void divert(int host, InetSocketAddress from, InetSocketAddress to) {
        String rule = "-t nat -A OUTPUT -p tcp -d %s --dport %s -j DNAT --to-destination %s:%s"
                .formatted(from.getHostString(), from.getPort(), to.getAddress().getHostAddress(), to.getPort());
        String _ = filter(host, rule);
    }

    private String filter(int host, String rule) {
        return Shell.type("ip netns exec " + namespace(host) + " iptables -w " + rule);
    }

    /** Removes the lab. A host's namespace remains until the processes in it exit. */
    @Override
    public void close() {
        Shell.succeeds("ip", "link", "del", harnessLink());
        for (int host = 1; host <= HOSTS_MAX && host <= macs.size() + 1; host++) {
            Shell.succeeds("ip", "netns", "del", namespace(host));
        }
        Shell.succeeds("ip", "netns", "del", switchNamespace());
    }

    /** Claims a lab number by creating the switch's namespace, which only one process can do. */
    private static int claimNumber() {
        for (int lab = 1; lab <= LABS_MAX; lab++) {
            if (Shell.succeeds("ip", "netns", "add", new NetworkLab(lab).switchNamespace())) {
                return lab;
            }
        }
        throw new IllegalStateException(
                "all " + LABS_MAX + " labs are taken; remove stale ones with: ip netns del shlab<N>-switch");
    }

    /**
     * Keeps packets for the lab's subnet on this machine. The route outlasts {@link #close}, because a client that still
     * reconnects then would otherwise reach the default gateway. An open lab's own route takes precedence.
     */
    private void blockDefaultRoute() {
        Shell.type("ip route replace unreachable " + address(0) + "/24 metric " + FALLBACK_METRIC);
    }

    private void layBridge() {
        inSwitch("ip link add br0 type bridge");
        inSwitch("ip link set br0 up");
        Shell.type("ip link add " + harnessLink() + " type veth peer name h0 netns " + switchNamespace());
        inSwitch("ip link set h0 master br0 up");
        Shell.type("ip addr add " + address(HARNESS_HOST) + "/24 dev " + harnessLink());
        Shell.type("ip link set " + harnessLink() + " up");
    }

    private void connect(int host) {
        String namespace = namespace(host);
        Shell.type("ip netns add " + namespace);
        inSwitch("ip link add v" + host + " type veth peer name eth0 netns " + namespace);
        inSwitch("ip link set v" + host + " master br0 up");
        Shell.type("ip -n " + namespace + " addr add " + address(host) + "/24 dev eth0");
        Shell.type("ip -n " + namespace + " link set lo up");
        Shell.type("ip -n " + namespace + " link set eth0 up");
        macs.add(macOf(namespace));
    }

    private static String macOf(String namespace) {
        String link = Shell.type("ip -n " + namespace + " -o link show eth0");
        String mark = "link/ether ";
        int start = link.indexOf(mark) + mark.length();
        return link.substring(start, start + NOBODY.length());
    }

    private void neighbour(int from, int to, String mac) {
        Shell.type("ip -n %s neigh replace %s lladdr %s dev eth0 nud permanent"
                .formatted(namespace(from), address(to), mac));
    }

    private void inSwitch(String command) {
        Shell.type("ip netns exec " + switchNamespace() + " " + command);
    }

    private String switchNamespace() {
        return "shlab" + lab + "-switch";
    }

    private String namespace(int host) {
        return "shlab" + lab + "-" + host;
    }

    private String harnessLink() {
        return "shlab" + lab;
    }
}
