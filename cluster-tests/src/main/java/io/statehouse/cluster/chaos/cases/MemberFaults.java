package io.statehouse.cluster.chaos.cases;

import io.statehouse.client.AdminClient;
import io.statehouse.client.NewMember;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Plan;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Faults that remove and add members, or request invalid membership changes. */
final class MemberFaults {
    private static final String ANSWERS = "changes of the members that must not be";
    private static final String REFUSED = "refused with the reason";

    /** Every invalid change was refused with the right reason. */
    static final Acceptance WRONG_CHANGES_ARE_REFUSED = Demands.saw(ANSWERS, REFUSED);

    private static final Duration KILL_AFTER_MAX = Duration.ofMillis(1_500);
    private static final Duration END_MAX = Duration.ofSeconds(30);
    private static final Duration REST = Duration.ofSeconds(2);
    private static final int CALLS_MAX = 3;
    private static final Duration CALL_MAX = Duration.ofSeconds(5);

    /** The discard port, on which nothing listens. */
    private static final String NOWHERE = "127.0.0.1:9";

    private MemberFaults() {}

    /**
     * Removes a follower from the cluster and adds it again as a new peer.
     *
     * @param isLeaderKilled whether to kill the leader during both changes
     */
    static Fault outAndIn(boolean isLeaderKilled) {
        return new Fault("member out and in" + (isLeaderKilled ? ", leader killed" : ""), scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            scene.excuse(node);
            change(scene, isLeaderKilled, operator -> operator.removeMember(node.id()));
            return new Harm(node.id(), () -> out(scene, node), () -> {
                awaitEnd(scene, node);
                node.wipe();
                node.startJoining();
                var again = new NewMember(node.id(), node.raftAddress(), node.api());
                change(scene, isLeaderKilled, operator -> operator.addMember(again));
                scene.forgive(node);
                scene.awaitReady(node);
            });
        });
    }

    private static @Nullable String out(Scene scene, NodeProcess node) {
        var leader = scene.cluster().leader();
        var status = leader == null || leader == node ? null : scene.status(leader);
        if (status == null) {
            return null;
        }
        boolean isOut =
                status.members().stream().noneMatch(member -> member.nodeId().equals(node.id()));
        return isOut ? "the leader counts " + status.members().size() + " members" : null;
    }

    /** A removed member stops by itself, unless it never learns of its removal. */
    private static void awaitEnd(Scene scene, NodeProcess node) {
        try {
            Await.until(node + " has ended", END_MAX, () -> !node.isAlive());
        } catch (AssertionError e) {
            scene.kill(node);
        }
    }

    private static void change(Scene scene, boolean isLeaderKilled, Consumer<AdminClient> change) {
        if (!isLeaderKilled) {
            scene.cluster().change(change);
            return;
        }
        var leader = scene.cluster().awaitLeader();
        Duration after = scene.between(Duration.ZERO, KILL_AFTER_MAX);
        Thread killer = Thread.ofPlatform().name("killer").daemon().start(() -> {
            Await.pause(after);
            scene.kill(leader);
            scene.revive(leader);
        });
        scene.cluster().change(change);
        Await.end(killer);
        scene.awaitReady(leader);
    }

    /** Requests invalid changes. Each must be refused with its reason, without stalling the cluster. */
    static Plan wrongChanges() {
        return scene -> {
            do {
                NodeProcess follower = Victim.FOLLOWER.pick(scene);
                ask(
                        scene,
                        "add a node where nobody answers",
                        "no node responds at " + NOWHERE,
                        operator -> operator.addMember(new NewMember("n9", NOWHERE, NOWHERE)));
                ask(
                        scene,
                        "add a node that is another",
                        "is '" + follower.id() + "', not 'n9'",
                        operator ->
                                operator.addMember(new NewMember("n9", follower.raftAddress(), follower.directApi())));
                scene.rest(REST);
            } while (!scene.isOver());
        };
    }

    private static void ask(Scene scene, String what, String reason, Consumer<AdminClient> change) {
        var answer = new AtomicReference<>("");
        var fault = new Fault(what, same -> {
            // A call's last attempt may time out, in which case the error lacks the reason.
            for (int call = 0; call < CALLS_MAX && !answer.get().contains(reason); call++) {
                answer.set(answerOf(same, change));
            }
            return new Harm("members", answer::get, () -> {});
        });
        scene.strike(fault, Duration.ZERO);
        boolean isRight = answer.get().contains(reason);
        scene.marks().seen(ANSWERS, isRight ? REFUSED : what + " was answered: " + answer.get());
    }

    private static String answerOf(Scene scene, Consumer<AdminClient> change) {
        try (var client = scene.cluster().client()) {
            change.accept(client.withTimeout(CALL_MAX).admin());
            return "done";
        } catch (StatehouseException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
