package io.statehouse.cli.cluster;

import io.statehouse.cli.output.Columns;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.ClusterMember;
import java.util.List;
import java.util.Locale;

/** Formats members as table rows and as JSON. */
public final class MemberLines {
    private MemberLines() {}

    static List<String> table(List<ClusterMember> members) {
        return Columns.of(List.of("MEMBER", "ROLE", "API", "RAFT", "LAG"), members, member -> {
            Long lag = member.lagEntries();
            return List.of(
                    member.nodeId(),
                    word(member.role()),
                    member.apiAddress(),
                    member.raftAddress(),
                    lag == null ? "-" : lag.toString());
        });
    }

    static JsonLine json(ClusterMember member) {
        var line = new JsonLine()
                .text("node_id", member.nodeId())
                .text("role", word(member.role()))
                .text("api_address", member.apiAddress())
                .text("raft_address", member.raftAddress())
                .json("lag_entries", String.valueOf(member.lagEntries()));
        return member.copyBytes() == 0
                ? line
                : line.number("copied_bytes", member.copiedBytes()).number("copy_bytes", member.copyBytes());
    }

    /** Returns the lowercase name of a constant, for output. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
