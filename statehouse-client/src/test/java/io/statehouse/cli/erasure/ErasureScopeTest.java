package io.statehouse.cli.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.Commit;
import io.statehouse.client.Entry;
import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureClient;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TextMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The edges of an erasure's scope: lists, merges, commits of several namespaces, and requests that match nothing. */
class ErasureScopeTest extends ErasureFixture {
    private static final StateKey CHAT = StateKey.of("ada", "chat");

    private static void append(StatehouseClient client, String... texts) {
        for (String text : texts) {
            client.commit(Commit.builder().append(CHAT, Json.of(text)).build());
        }
    }

    private List<String> items() {
        return db.scan("ada", "chat/").stream()
                .map(Entry::require)
                .map(Json::stringValue)
                .toList();
    }

    private CommandShell.Run erase(String... scope) {
        return shell(
                "",
                Stream.concat(Stream.of("erase", "--reason", "r", "--yes"), Stream.of(scope))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listTakesItsItemsOnAllTimelinesEvenAfterItsKeyWasOverwritten(boolean names) {
        append(db, SECRET, SECRET);
        db.delete("ada", CHAT.item(1).key());
        db.timelines().create("try");
        append(db.onTimeline("try"), SECRET);
        db.put("ada", "chat", Json.of("no longer a counter"));
        db.put("ada", "chat/0x", Json.of("kept"));
        db.put("ada", CHAT.item(1).key() + "/note", Json.of("kept"));

        db.erasures().erase("r", List.of(ErasureTarget.key("ada", "chat")), names);

        assertThat(find(SECRET)).isEmpty();
        assertThat(find(CHAT.item(2).key()).isEmpty()).isEqualTo(names);
        assertThat(items()).containsExactly("kept", "kept");
    }

    @Test
    void keyThatIsNoListSparesKeysThatAreNamedLikeItems() {
        db.put("ada", "chat", Json.of(SECRET));
        db.put("ada", CHAT.item(1).key(), Json.of("kept"));

        assertThat(erase("ada", "chat").code()).isEqualTo(CommandExit.OK);

        assertThat(find(SECRET)).isEmpty();
        assertThat(items()).containsExactly("kept");
    }

    @Test
    void pastOfAListIsRefused() {
        append(db, "one", "two");

        assertThat(erase("ada", "chat", "--past").err()).contains("the key is a list");
        assertThat(db.erasures().list()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mergeKeepsTheParentsValueWhenOnlyTheTimelinesWasErased(boolean isPast) {
        db.put("app", "config", Json.of("old"));
        db.put("app", "config", Json.of("current"));
        db.timelines().create("try");
        db.onTimeline("try").put("app", "config", Json.of(SECRET));
        db.onTimeline("try").put("app", "note", Json.of("wanted"));

        assertThat((isPast ? erase("app", "config", "--past") : eraseFound()).code())
                .isEqualTo(CommandExit.OK);

        assertThat(db.timelines().merge("try", MergeChoice.REFUSE)).isEqualTo(1);
        assertThat(db.get("app", "config").value()).isEqualTo(Json.of("current"));
        assertThat(db.get("app", "note").value()).isEqualTo(Json.of("wanted"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mergeAppendsTheOtherItemsOfAListThatLostOne(boolean names) {
        append(db, "first");
        db.timelines().create("try");
        append(db.onTimeline("try"), "second", SECRET, "fourth");
        append(db, "parent's");

        db.erasures().erase("r", List.of(ErasureTarget.key("ada", CHAT.item(3).key())), names);
        db.timelines().merge("try", MergeChoice.REFUSE);

        assertThat(items()).containsExactly("first", "parent's", "second", "fourth");
    }

    @Test
    void originOfACommitInTwoNamespacesGoesWithTheSecondErasure() {
        String other = namespace + "-other";
        db.commit(Commit.builder()
                .put("ada", "note", Json.of("one"))
                .put(new StateKey(other, "ada", "note"), Json.of("two"))
                .label("about", SECRET)
                .build());
        ErasureClient elsewhere = db.erasures().in(other);
        List<TextMatch> there = new ArrayList<>();

        CommandShell.Run first = eraseFound("--accept-value-loss");
        elsewhere.find(SECRET, there::add, (timeline, commit, last) -> {});

        assertThat(first.code()).isEqualTo(CommandExit.ERROR);
        assertThat(first.err()).contains("must be erased in each");
        assertThat(there).extracting(TextMatch::place).containsExactly("label");
        elsewhere.erase("r", there.get(0).target());
        assertThat(find(SECRET)).isEmpty();
    }

    @Test
    void starIsRefusedAsANamespaceToEraseAndListsAllReceipts() {
        db.put("ada", "note", Json.of(SECRET));
        ErasureClient all = db.erasures().in("*");
        ErasureTarget target = ErasureTarget.key("ada", "note");

        assertThatThrownBy(() -> all.erase("r", target)).hasMessageContaining("not a wildcard");
        assertThatThrownBy(() -> all.preview(List.of(target))).hasMessageContaining("not a wildcard");
        assertThatThrownBy(() -> all.find(SECRET, match -> {}, (timeline, commit, last) -> {}))
                .hasMessageContaining("not a wildcard");
        long number = db.erasures().erase("r", target).number();
        assertThat(all.list()).extracting(Erasure::number).contains(number);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada nite", "ada *", "* --all", "ada --prefix no*", "--session none", "--approval none"})
    void erasureThatMatchesNothingFailsAndSaysSo(String scope) {
        db.put("ada", "note", Json.of("kept"));

        CommandShell.Run run = erase(scope.split(" ", -1));

        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        assertThat(run.err()).contains("erased nothing", "Nothing in namespace " + namespace + " matches");
        assertThat(ok(("erase " + scope).split(" ", -1))).contains("Nothing in namespace");
        assertThat(ok("erasure", "show", "" + db.erasures().list().get(0).number()))
                .contains("Nothing matched")
                .doesNotContain("Disks");
        assertThat(ok("erasure", "list")).contains("nothing erased");
    }

    @Test
    void repeatedErasureSucceedsAndSaysThatNothingWasLeft() {
        db.put("ada", "note", Json.of(SECRET));
        erase("ada", "note");

        assertThat(ok("erase", "ada", "note", "--reason", "r", "--yes"))
                .contains("nothing was left to erase")
                .doesNotContain("Disks");
    }
}
