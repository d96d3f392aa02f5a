package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.AdminClient;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.MemberRole;
import io.statehouse.client.NewMember;
import io.statehouse.client.StatehouseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster} subcommands that change membership. */
final class MemberCommands {
    private MemberCommands() {}

    /**
     * Retries a membership change until it completes, because starting a new member and copying the state to it may
     * take longer than the call timeout.
     */
    abstract static class Change extends CliCommand {
        private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

        /** Time to keep retrying a host name that does not resolve: it may be new and not in DNS yet, or mistyped. */
        private static final Duration SUSPECT_WAIT_MAX = Duration.ofMinutes(1);

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                description = "How long to wait for the change, and for a node that is still starting: 600 (seconds),"
                        + " 10m. A change that has begun continues after the timeout.",
                defaultValue = "600")
        String wait = "";

        @Override
        public void run() {
            Duration timeout =
                    OptionValues.isZero(wait, "--wait") ? Duration.ZERO : OptionValues.duration(wait, "--wait");
            long deadline = System.nanoTime() + timeout.toNanos();
            long suspectSince = System.nanoTime();
            String reported = "";
            while (true) {
                try {
                    sendWithProgress();
                    printResult(new JsonLine().text("done", what()), resultText());
                    return;
                } catch (StatehouseException e) {
                    long now = System.nanoTime();
                    suspectSince = mayHaveWrongAddress(e) ? suspectSince : now;
                    boolean isOver = now - deadline > 0 || now - suspectSince > SUSPECT_WAIT_MAX.toNanos();
                    if (isOver || !mayStillSucceed(e) || (reported.isEmpty() && isClusterUnreachable(e))) {
                        throw e;
                    }
                    String remark = "not done yet: " + e.getMessage()
                            + (mayHaveWrongAddress(e) ? "; retrying for up to a minute" : "");
                    if (!remark.equals(reported)) {
                        session.output().remark(remark);
                        reported = remark;
                    }
                    LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
                }
            }
        }

        /** Returns whether the change may still be running, or can start once the new member is reachable. */
        private static boolean mayStillSucceed(StatehouseException failure) {
            return (failure instanceof StatehouseException.Unavailable unavailable && !unavailable.isMisconnected())
                    || (failure instanceof StatehouseException.Refused refused
                            && "UNREACHABLE".equals(refused.details().get("reason")));
        }

        /** Whether the address of the new member may be wrong. */
        private static boolean mayHaveWrongAddress(StatehouseException failure) {
            return failure instanceof StatehouseException.Refused refused
                    && refused.details().containsKey("suspect");
        }

        /** Whether the cluster itself cannot be reached, so that nothing can have begun. */
        private boolean isClusterUnreachable(StatehouseException failure) {
            if (!(failure instanceof StatehouseException.Unavailable)) {
                return false;
            }
            try {
                var _ = session.client().version();
                return false;
            } catch (StatehouseException e) {
                return e instanceof StatehouseException.Unavailable;
            }
        }

        private void sendWithProgress() {
            AdminClient admin = session.client().admin();
            var progress = JoiningProgress.watch(session);
            try {
                request(admin);
            } finally {
                progress.close();
            }
        }

        abstract void request(AdminClient admin);

        abstract String what();

        /** Returns the human-readable result. */
        String resultText() {
            return what();
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces a node that lost its disk: the new node takes over its membership and copies"
                        + " the state from the others.",
                "First start the node with an empty data directory and --join."
            },
            footer = {
                "",
                "Examples:",
                "  statehousectl cluster replace n2",
                "  statehousectl cluster replace n2 --by n4=10.0.0.4:50061/10.0.0.4:50051"
            })
    static final class Replace extends Change {
        @Parameters(index = "0", paramLabel = "NODE", description = "The member to replace.")
        String node = "";

        @Option(
                names = "--by",
                paramLabel = "ID=RAFT/API",
                description = "The replacement node. Default: the same id and addresses.")
        String successor = "";

        @Override
        void request(AdminClient admin) {
            if (successor.isEmpty()) {
                admin.replaceMember(node);
            } else {
                admin.replaceMember(node, member(successor));
            }
        }

        @Override
        String what() {
            return successor.isEmpty()
                    ? node + " is a voter with a new disk"
                    : member(successor).nodeId() + " is a voter in place of " + node;
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a node. It copies the state from the others, and becomes a voter when it has caught up.",
                "First start the node with an empty data directory and --join."
            },
            footer = {"", "Example:", "  statehousectl cluster add n4=10.0.0.4:50061/10.0.0.4:50051"})
    static final class Add extends Change {
        @Parameters(index = "0", paramLabel = "ID=RAFT/API", description = "The node and its addresses.")
        String newcomer = "";

        @Override
        void request(AdminClient admin) {
            admin.addMember(member(newcomer));
        }

        @Override
        String what() {
            return member(newcomer).nodeId() + " is a voter";
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a node from the cluster. Its process stops with exit code 69; its disk is not changed.",
                "A leader transfers leadership first."
            },
            footer = {"", "Example:", "  statehousectl cluster remove n4"})
    static final class Remove extends Change {
        @Parameters(index = "0", paramLabel = "NODE", description = "The member.")
        String node = "";

        /** The members before the first removal attempt; a retry may no longer find the removed one. */
        private List<String> members = List.of();

        @Override
        void request(AdminClient admin) {
            if (members.isEmpty()) {
                members = admin.clusterStatus().members().stream()
                        .filter(member -> member.role() != MemberRole.JOINING)
                        .map(ClusterMember::nodeId)
                        .toList();
            }
            admin.removeMember(node);
        }

        @Override
        String what() {
            return node + " is removed from the cluster";
        }

        @Override
        String resultText() {
            // The list is empty if the responding node is itself waiting to join.
            return members.isEmpty() || members.contains(node)
                    ? what()
                    : "Nothing to do: no member is named " + node + "; the members are " + String.join(", ", members);
        }
    }

    /** Parses a member in the format of the {@code --members} option of statehoused. */
    private static NewMember member(String text) {
        int equals = text.indexOf('=');
        int slash = text.indexOf('/');
        if (equals <= 0 || slash < equals) {
            throw new UsageError(text + " is not ID=RAFT_HOST:PORT/API_HOST:PORT");
        }
        return new NewMember(
                text.substring(0, equals).strip(),
                text.substring(equals + 1, slash).strip(),
                text.substring(slash + 1).strip());
    }
}
