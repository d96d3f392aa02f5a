package io.statehouse.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FingerprintsTest {
    private static final TxnId ID = new TxnId("t");
    private static final CreateTimeline.Fork NOW = new CreateTimeline.Fork(TimelineId.MAIN, null);

    /** The ledger stores them: were one to change, a retry across an upgrade would be refused as another request. */
    @Test
    void releasedCommandsKeepTheFingerprintsOfTheFirstRelease() {
        var token = new AccessToken("ci", "5e", List.of(new Grant(Role.WRITER, "shop")), "root", 9, 0);
        var commands = Stream.<ClientCommand>of(
                transaction(),
                new SetRetention(ID, "shop", new RetentionLimits(1, 2, 3)),
                new SetQuota(ID, "shop", new Quota(1, 2, 3)),
                new CreateToken(ID, token),
                new RevokeToken(ID, "ci", "5e"));

        assertThat(commands.map(FingerprintsTest::hex))
                .containsExactly(
                        "4fadf8d99512bfaa4ead45f21793e5c2",
                        "c78b6592acf529f3776026150f715843",
                        "1a8563e10803dd0be1babdf6803c732c",
                        "3e58f367d8886bdf0934d8d194d3c682",
                        "4d0b1ee5aac25dcdbc128b08274d0dc7");
    }

    private static CommitTransaction transaction() {
        Agent agent = new Agent("shop", "ada");
        Key key = agent.key("k");
        JsonBytes one = JsonBytes.ofTrusted("1".getBytes(StandardCharsets.UTF_8));
        return new CommitTransaction(
                ID,
                List.of(
                        new KeyOperation.Put(key, one, new Lifetime.Unbounded()),
                        new KeyOperation.Put(key, one, new Lifetime.Lasting(5)),
                        new KeyOperation.Put(key, one, new Lifetime.Until(6)),
                        new KeyOperation.Append(key, one, new Lifetime.Unbounded()),
                        new KeyOperation.Append(key, one, new Lifetime.Lasting(5)),
                        new KeyOperation.Edit(key, KeyOperation.Change.ADD, one),
                        new KeyOperation.Edit(key, KeyOperation.Change.MERGE_PATCH, one),
                        new KeyOperation.Edit(key, KeyOperation.Change.JSON_PATCH, one),
                        new KeyOperation.Delete(key)),
                List.of(
                        new CommitCondition.VersionEquals(key, 2),
                        new CommitCondition.Exists(key),
                        new CommitCondition.Absent(key),
                        new CommitCondition.UnchangedSince(key, new CommitTs(3)),
                        new CommitCondition.AgentUnchangedSince(agent, new CommitTs(4))),
                List.of(new RecordedRead(key, 7)),
                CommitOrigin.NONE);
    }

    @Test
    void eachStoredFieldOfALaterCommandCounts() {
        var fromCommit = new CreateTimeline.Fork(TimelineId.MAIN, CommitTs.ZERO);
        var fromBranch = new CreateTimeline.Fork(new TimelineId(1), null);
        var commands = Stream.<ClientCommand>of(
                new CreateTimeline(ID, "shop", "try", NOW, 0, false, CommitOrigin.NONE),
                new CreateTimeline(ID, "bank", "try", NOW, 0, false, CommitOrigin.NONE),
                new CreateTimeline(ID, "shop", "fix", NOW, 0, false, CommitOrigin.NONE),
                new CreateTimeline(ID, "shop", "try", fromCommit, 0, false, CommitOrigin.NONE),
                new CreateTimeline(ID, "shop", "try", fromBranch, 0, false, CommitOrigin.NONE),
                new CreateTimeline(ID, "shop", "try", NOW, 1, false, CommitOrigin.NONE),
                new CreateTimeline(ID, "shop", "try", NOW, 0, true, CommitOrigin.NONE),
                new DeleteTimeline(ID, "shop", new TimelineId(1), CommitOrigin.NONE),
                new DeleteTimeline(ID, "shop", new TimelineId(2), CommitOrigin.NONE));

        assertThat(commands.map(FingerprintsTest::hex)).doesNotHaveDuplicates();
    }

    @Test
    void theOriginAndTheIdOfALaterCommandDoNotCount() {
        var retry = new CommitOrigin("ada", "another trace", List.of());

        assertThat(hex(new CreateTimeline(ID.ownedBy("shop"), "shop", "try", NOW, 0, false, retry)))
                .isEqualTo(hex(new CreateTimeline(ID, "shop", "try", NOW, 0, false, CommitOrigin.NONE)));
    }

    private static String hex(ClientCommand command) {
        return HexFormat.of().formatHex(Fingerprints.of(command).toBytes());
    }
}
