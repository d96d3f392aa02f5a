package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.CutOff;
import io.statehouse.cluster.fault.TcpProxy;
import io.statehouse.cluster.fault.TcpProxy.Weather;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Faults that partition the network, drop packets or responses, slow or reset connections, and delay or change DNS. */
final class NetworkFaults {
    private static final int PIECES_MIN = 20;
    private static final String UNRESOLVED = "its host name does not resolve";

    /** The links that a partition cuts, and their direction. */
    enum Cut {
        /** Nothing passes between the leader and the others. */
        ISOLATED("isolate leader"),
        /** The leader can send but not receive, so the others still get its heartbeats. */
        DEAF("deafen leader"),
        /** The leader can receive but not send. */
        MUTE("mute leader"),
        /** Nothing passes between the leader and one follower; both reach the third. */
        ONE_CABLE("cut leader from one follower"),
        /** One follower's messages do not reach the leader. */
        ONE_WAY("one follower not heard by leader");

        private final String words;

        Cut(String words) {
            this.words = words;
        }
    }

    private NetworkFaults() {}

    /** Cuts links at the leader; clients still reach every node. Needs a network. */
    static Fault partition(Cut cut) {
        return new Fault(cut.words, scene -> {
            var leader = scene.cluster().awaitLeader();
            long term = scene.termOf(leader);
            List<NodeProcess> others = scene.cluster().nodes().stream()
                    .filter(node -> node != leader)
                    .toList();
            var follower = others.get(scene.random().nextInt(others.size()));
            cut(scene, cut, leader, follower, others);
            boolean isOneFollower = cut == Cut.ONE_CABLE || cut == Cut.ONE_WAY;
            return new Harm(
                    isOneFollower ? leader.id() + " – " + follower.id() : leader.id(),
                    () -> isOneFollower ? signOf(scene, leader, follower, term) : signOf(scene, leader, term),
                    () -> {
                        if (cut == Cut.ISOLATED) {
                            scene.marks().seen(CutOff.ENDS, leader.id());
                        }
                        scene.network().healAll();
                    });
        });
    }

    private static void cut(Scene scene, Cut cut, NodeProcess leader, NodeProcess follower, List<NodeProcess> others) {
        var network = scene.network();
        int host = scene.numberOf(leader);
        switch (cut) {
            case ISOLATED -> {
                network.isolate(host);
                scene.marks().seen(CutOff.BEGINS, leader.id());
            }
            case DEAF -> others.forEach(other -> network.cut(scene.numberOf(other), host));
            case MUTE -> others.forEach(other -> network.cut(host, scene.numberOf(other)));
            case ONE_CABLE -> network.part(host, scene.numberOf(follower));
            case ONE_WAY -> network.cut(scene.numberOf(follower), host);
        }
    }

    /** Reports that the leader stepped down or that another node leads. */
    private static @Nullable String signOf(Scene scene, NodeProcess leader, long term) {
        String elected = Evidence.newLeader(scene, leader, term);
        return elected == null ? Evidence.steppedDown(scene, leader) : elected;
    }

    /** Reports that the follower fell behind or was elected. */
    private static @Nullable String signOf(Scene scene, NodeProcess leader, NodeProcess follower, long term) {
        String behind = Evidence.lagging(scene, follower, leader);
        return behind == null ? Evidence.newLeader(scene, leader, term) : behind;
    }

    /** Drops this percentage of the packets between members. Needs a network and {@code iptables}. */
    static Fault loss(int percent) {
        return new Fault("lose " + percent + " %", scene -> {
            scene.network().loseEverywhere(percent);
            return new Harm(
                    "all",
                    () -> {
                        long lost = scene.cluster().nodes().stream()
                                .mapToLong(node -> scene.network().lostAt(scene.numberOf(node)))
                                .sum();
                        return lost == 0 ? null : "the filters have dropped " + lost + " packets";
                    },
                    () -> scene.network().loseEverywhere(0));
        });
    }

    /** Delays the traffic between members. Needs peer proxies. */
    static Fault late(String name, Weather weather) {
        return new Fault(name, scene -> {
            // The result is unused, but removing this random draw would change the plans of known seeds.
            var _ = Victim.FOLLOWER.pick(scene);
            List<TcpProxy> proxies = scene.site().peerProxies();
            long piecesBefore = pieces(proxies);
            Duration heldBefore = held(proxies);
            return badWeather("all", weather, proxies, () -> {
                long pieces = pieces(proxies) - piecesBefore;
                if (pieces < PIECES_MIN) {
                    // There is not enough traffic yet to measure the average delay.
                    return null;
                }
                Duration each = held(proxies).minus(heldBefore).dividedBy(pieces);
                return each.compareTo(weather.delay()) < 0
                        ? null
                        : pieces + " pieces passed the proxies, " + each.toMillis() + " ms late on average";
            });
        });
    }

    private static long pieces(List<TcpProxy> proxies) {
        return proxies.stream().mapToLong(TcpProxy::passed).sum();
    }

    private static Duration held(List<TcpProxy> proxies) {
        return proxies.stream().map(TcpProxy::held).reduce(Duration.ZERO, Duration::plus);
    }

    /** Throttles or stalls one follower's traffic in both directions. Needs peer proxies. */
    static Fault lonely(String name, Weather weather) {
        return new Fault(name, scene -> {
            NodeProcess follower = Victim.FOLLOWER.pick(scene);
            NodeProcess leader = scene.cluster().awaitLeader();
            return badWeather(
                    follower.id(),
                    weather,
                    scene.site().peerProxiesOf(scene.numberOf(follower)),
                    () -> Evidence.lagging(scene, follower, leader));
        });
    }

    private static Harm badWeather(
            String target, Weather weather, List<TcpProxy> proxies, Supplier<@Nullable String> evidence) {
        proxies.forEach(proxy -> proxy.setWeather(weather));
        return new Harm(target, evidence, () -> proxies.forEach(proxy -> proxy.setWeather(Weather.FAIR)));
    }

    /** Resets every connection between members once. Needs peer proxies. */
    static Fault resets() {
        return new Fault("reset connections", scene -> {
            List<TcpProxy> proxies = scene.site().peerProxies();
            long before = connected(proxies);
            int ends = proxies.stream().mapToInt(TcpProxy::resetConnections).sum();
            return new Harm(
                    "all",
                    () -> {
                        long since = connected(proxies) - before;
                        return ends == 0 || since == 0
                                ? null
                                : ends + " sockets were reset, and members connected " + since + " times since";
                    },
                    () -> {});
        });
    }

    private static long connected(List<TcpProxy> proxies) {
        return proxies.stream().mapToLong(TcpProxy::connected).sum();
    }

    /** Drops a node's responses, while it still receives and executes requests. Needs client proxies. */
    static Fault lostAnswers(Victim victim) {
        return new Fault("lose answers of " + victim, scene -> {
            var node = victim.pick(scene);
            var proxy = scene.site().clientProxy(scene.numberOf(node));
            var tally = scene.tally();
            long before = tally.unknown() + tally.repeated();
            long withheldBefore = proxy.withheld();
            proxy.setWeather(Weather.deafCaller());
            return new Harm(
                    node.id(),
                    () -> {
                        long since = tally.unknown() + tally.repeated() - before;
                        long withheld = proxy.withheld() - withheldBefore;
                        return since == 0 || withheld == 0
                                ? null
                                : withheld + " answers did not pass, " + since
                                        + " commits were sent again or are unknown";
                    },
                    () -> {
                        proxy.setWeather(Weather.FAIR);
                        // Held-back data would arrive late, whereas a real network would have dropped it.
                        var _ = proxy.resetConnections();
                    });
        });
    }

    /**
     * Restarts a node while it cannot resolve the other members' host names. Once it can, it must be able to lead.
     * Needs names.
     */
    static Fault lateNames() {
        return new Fault("late host names", scene -> {
            var node = Victim.ANY.pick(scene);
            long before = node.logged(UNRESOLVED);
            scene.kill(node);
            scene.site().names().hideFrom(scene.numberOf(node));
            scene.revive(node);
            // Starting a JVM may take longer than the wait for evidence of a fault.
            node.awaitListening();
            return new Harm(
                    node.id(),
                    () -> node.logged(UNRESOLVED) > before
                            ? node.id() + " says that it cannot resolve the others' names"
                            : null,
                    () -> {
                        scene.site().names().showToAll();
                        scene.awaitReady(node);
                        scene.cluster().change(operator -> operator.transferLeadership(node.id()));
                    });
        });
    }

    /** Restarts a node with the same host name at a new address, and then makes it lead. Needs names. */
    static Fault movedHost() {
        return new Fault("another address", scene -> {
            var node = Victim.ANY.pick(scene);
            scene.kill(node);
            String address = scene.site().names().move(scene.numberOf(node));
            return new Harm(node.id() + " → " + address, () -> Evidence.exit(node), () -> {
                scene.restart(node);
                scene.cluster().change(operator -> operator.transferLeadership(node.id()));
            });
        });
    }
}
