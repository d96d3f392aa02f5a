package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.expiry.ManualSweep;
import io.statehouse.node.expiry.SampleThread;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.apply.OfflineErasure;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetHorizon;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The erasure of a user after idle expiry, retention and the horizon, in the store and in restored backups.
 *
 * <p>Every id and value of a user contains the user's name, so a search of the whole journal shows what is left.
 */
@Tag("cluster")
class UserErasureTest extends RunFixture {
    private static final int MAX_AGE_DAYS = 1;
    private static final int SESSION_IDLE_DAYS = 4;
    private static final int THREAD_IDLE_DAYS = 50;
    private static final int HORIZON_DAYS = 12;
    private static final List<String> OWN_KEYS =
            List.of("customers/ada 2026/events 1", "customers/ada 2026/events/0000000000000000001 'signed'");

    /** The ways in which a conversation is recorded. */
    enum Turn {
        APPROVED_CALL,
        LARGE_RESULT,
        CANCELLED,
        WITHOUT_RUNS
    }

    private record Backup(int day, TreeStore store) {}

    private int day;
    private int conversations;

    @BeforeEach
    void setPolicies() {
        day = 0;
        propose(new SetHorizon(ManualSweep.newId(), 0));
        asOperator("budget.set", "{'budget':'label:user=*','period':'day','money':'100'}");
    }

    @ParameterizedTest
    @EnumSource
    void restoreBringsNothingBackThatRetentionHadRemoved(Turn turn) {
        String user = newUser();
        String other = newUser();
        converse(user, turn);
        converse(other, turn);
        indexSessions();
        converse(user, turn);
        TreeStore backup = copyOfStore();
        Set<String> others = placesOf(other, backup);
        passDays(5);
        passDays(30);
        passDays(2);

        forget(user);

        assertThat(placesOf(user, copyOfStore())).isEmpty();
        assertThat(placesOf(user, restored(backup))).isEmpty();
        assertThat(placesOf(other, restored(backup))).isEqualTo(others);
    }

    @Test
    void approvalThatExpiredInTheSameCommitStays() {
        String user = newUser();
        String other = newUser();
        converse(user, Turn.WITHOUT_RUNS);
        converse(other, Turn.CANCELLED);
        TreeStore backup = copyOfStore();
        passDays(5);
        passDays(2);

        forget(user);

        assertThat(placesOf(other, restored(backup))).isEqualTo(placesOf(other, backup));
    }

    @Test
    void reservationThatIsOlderThanRetentionLosesTheLabel() {
        String user = newUser();
        converse(user, Turn.WITHOUT_RUNS);
        passDays(2);

        forget(user);

        assertThat(placesOf(user, copyOfStore())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"$", "%$", "log/$/x", "project/$", "project/$/sub", "app/ada/$"})
    void conversationIsFoundAfterTheHorizonHasRemovedItsSession(String agent) {
        String user = newUser();
        setHorizon();
        // The first run of a day creates the totals of its labels, so its commit stays whole.
        start("first", "r", user(user)).release("completed");
        start("second", "r", user(user)).release("completed");
        call("events.create_session", "{'id':'deleted',%s}".formatted(user(user)));
        call("events.delete_session", "{'id':'deleted'}");
        start("group", "r1", user(user)).release("completed");
        start("group", "r2", user("bob")).release("completed");
        start("bobs", "r", user("bob")).release("completed");
        for (String id : List.of("second", "deleted", "group", "bobs")) {
            write(threads(), List.of(agent.replace("$", id) + " head 1"));
        }
        passDays(5);
        passDays(2);
        passDays(HORIZON_DAYS);
        assertThat(Objects.requireNonNull(view().find(agent("@events:second").key("session")))
                        .txnId()
                        .value())
                .as("the horizon has dropped the name")
                .isEmpty();

        Map<String, DocumentBuilder> found = sessionsOf(user, "keep");

        assertThat(found).containsOnlyKeys("first", "second", "deleted", "group");
        assertThat(found.keySet())
                .filteredOn(id -> Objects.requireNonNull(found.get(id)).flag("kept"))
                .containsExactly("group");
    }

    @Test
    void conversationWhoseLabelsAnEarlierReleaseLostIsReportedAndKept() {
        for (String id : List.of("stored", "gone")) {
            call("events.create_session", "{'id':'%s',%s}".formatted(id, user("ada")));
            commit(List.of(new KeyOperation.Delete(agent("@events:" + id).key("session"))));
        }
        write(threads(), SampleThread.CHAT_MEMORY.message("stored", 1));
        passDays(2);

        assertThat(findLabel("bob", "refuse", "").toText()).contains("owner_unknown", "nothing was erased");
        assertThat(sessionsOf("bob", "erase").values())
                .extracting(session -> session.text("id") + session.flag("kept") + session.flag("ownerUnknown"))
                .containsExactly("storedtruetrue");

        erase(threads(), "{'kind':'AGENT','agentId':'stored'}");
        assertThat(sessionsOf("bob", "refuse")).isEmpty();
    }

    @Test
    void searchForConversationsContinuesOnTheNextPage() {
        setHorizon();
        List<String> ids =
                LongStream.range(0, 230).mapToObj(number -> "t" + number).toList();
        ids.forEach(id -> call("events.create_session", "{'id':'%s',%s}".formatted(id, user("ada"))));
        write(threads(), ids.stream().map(id -> id + " head 1").toList());
        passDays(5);
        passDays(2);
        passDays(HORIZON_DAYS);

        assertThat(sessionsOf("ada", "refuse")).containsOnlyKeys(ids);
    }

    @Test
    void findAndErasureWorkAfterATimelineWasDeleted() {
        String user = newUser();
        converse(user, Turn.APPROVED_CALL);
        String timeline = createTimeline();
        pass(Duration.ofDays(31));
        settle();
        deleteTimeline(timeline);

        DocumentBuilder page = queryAsOperator("ErasureService/FindText", "'text':'" + user + "'");

        assertThat(page.flag("done")).as(page.toText()).isTrue();
        assertThat(page.items("matches")).isNotEmpty();
        forget(user);
        assertThat(placesOf(user, copyOfStore())).isEmpty();
    }

    /** The model is each user's threads with the day of their last write. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exactlyTheErasedUsersAndTheIdleThreadsAreGone(boolean hasHorizon) {
        Random random = ManualSweep.random(UserErasureTest.class);
        if (hasHorizon) {
            setHorizon();
        }
        write(threads(), List.of("customers ada 'online'"));
        commit(List.of(new KeyOperation.Delete(SampleThread.puts(threads(), List.of("customers ada 1"))
                .getFirst()
                .key())));
        write(threads(), OWN_KEYS);
        List<String> users = new ArrayList<>(List.of(newUser(), newUser(), newUser()));
        Map<String, Integer> written = new HashMap<>();
        List<Backup> backups = new ArrayList<>();
        String timeline = "";
        for (int step = 0; step < 60; step++) {
            int number = random.nextInt(users.size());
            String user = users.get(number);
            switch (step % 20 == 19 ? 9 : random.nextInt(9)) {
                case 0, 1, 2, 3 ->
                    written.put(converse(user, Turn.values()[random.nextInt(Turn.values().length)]), day);
                case 4, 5, 6 -> {
                    passDays(1 + random.nextInt(15));
                    written.values().removeIf(last -> day - last >= THREAD_IDLE_DAYS);
                }
                case 7 -> backups.add(new Backup(day, copyOfStore()));
                case 8 -> timeline = timeline.isEmpty() ? createTimeline() : deleteTimeline(timeline);
                default -> {
                    users.set(number, newUser());
                    written.keySet().removeIf(id -> id.contains(user));
                    // The manual allows no older backups.
                    backups.removeIf(backup -> hasHorizon && day - backup.day() >= HORIZON_DAYS - MAX_AGE_DAYS);
                    checkErasure(user, users, backups);
                }
            }
            List<String> live = ManualSweep.liveKeys(view(), threads());
            assertThat(live)
                    .containsAll(OWN_KEYS.stream()
                            .map(line -> line.substring(0, line.lastIndexOf(' ')))
                            .toList());
            assertThat(live.stream().filter(key -> key.endsWith(" items")).map(key -> key.split(" ", 2)[0]))
                    .containsExactlyInAnyOrderElementsOf(written.keySet());
        }
    }

    private void checkErasure(String user, List<String> others, List<Backup> backups) {
        settle();
        TreeStore before = copyOfStore();
        forget(user);
        assertThat(placesOf(user, copyOfStore())).isEmpty();
        others.forEach(other -> assertThat(placesOf(other, copyOfStore())).isEqualTo(placesOf(other, before)));
        for (Backup backup : backups) {
            TreeStore restored = restored(backup.store());
            Set<String> left = placesOf(user, restored);
            if (needsConsent(backup.store())) {
                // The horizon may have dropped these names before their erasure. Their values must still be gone.
                left.removeIf(place -> place.matches("Key\\[.*] \\d+ "));
            }
            assertThat(left).as("restored from day %d", backup.day()).isEmpty();
            others.forEach(other -> assertThat(placesOf(other, restored)).isEqualTo(placesOf(other, backup.store())));
        }
    }

    /** Records a conversation and stores its thread, and returns its id. */
    private String converse(String user, Turn turn) {
        String id = "chat-" + user + "-" + ++conversations;
        write(
                threads(),
                List.of(id + " items 1", id + " items/0000000000000000001 {'role':'user','content':'" + user + "'}"));
        switch (turn) {
            case APPROVED_CALL -> {
                Attempt run = start(id, "r", user(user));
                run.begin("t1", APPROVAL, key(id, id));
                decide(run.idOf("t1"), "approved");
                run.execute("t1", "succeeded", APPROVAL, key(id, id));
                run.release("completed");
            }
            case LARGE_RESULT -> {
                Attempt run = start(id, "r", user(user));
                String name = UUID.randomUUID().toString();
                KeyOperation.Put piece = (KeyOperation.Put)
                        SampleThread.puts(namespace(), List.of("tool-results " + name + "/0 '" + user + "'"))
                                .getFirst();
                commit(List.of(new KeyOperation.Put(
                        piece.key(), piece.value(), Duration.ofDays(31).toMillis())));
                run.finish("t1", run.begin("t1"), "succeeded", "'output':{'@result':'" + name + "'}");
                run.release("completed");
            }
            case CANCELLED ->
                call("runs.cancel", pausedForApproval(id, "r", user(user)).ref());
            case WITHOUT_RUNS -> {
                call("events.create_session", "{'id':'%s',%s}".formatted(id, user(user)));
                call("approval.request", "{'id':'of-$','action':'pay','arguments':'$','session':'$'}".replace("$", id));
                decide("of-" + id, "approved");
                spend("'session':'" + id + "'");
            }
        }
        spend("'session':'" + id + "','labels':['user=" + user + "']");
        spend("'labels':['user=" + user + "']");
        return id;
    }

    private void spend(String owner) {
        String reservation =
                call("budget.reserve", "{'money':'1'," + owner + "}").text("id");
        call("budget.settle", "{'id':'" + reservation + "','money':'1'}");
    }

    private void indexSessions() {
        LongStream.range(0, 64).forEach(number -> call("events.create_session", "{'id':'filler" + number + "'}"));
    }

    /** Erases a user as an adapter's {@code forget_user} does. */
    private void forget(String user) {
        for (String id : sessionsOf(user, "refuse").keySet()) {
            erase(threads(), "{'kind':'AGENT','agentId':'" + id + "'}");
            erase(namespace(), "{'kind':'SESSION','name':'" + id + "'}");
        }
        erase(namespace(), "{'kind':'LABEL','name':'user=" + user + "'}");
    }

    private void erase(String namespace, String target) {
        String request = "'reason':'test','names':true,'targets':[" + target + "]";
        assertThat(connectAsOperator(namespace, "ErasureService/Erase", request))
                .contains("receipt");
        while (log().query(machine -> machine.erasures().isAnyRunning())) {
            propose(new RetainDue());
        }
    }

    private Map<String, DocumentBuilder> sessionsOf(String user, String shared) {
        Map<String, DocumentBuilder> sessions = new TreeMap<>();
        String cursor = "";
        do {
            DocumentBuilder page = findLabel(user, shared, cursor);
            assertThat(page.has("code")).as(page.toText()).isFalse();
            items(page, "sessions").forEach(session -> sessions.put(session.text("id"), session));
            cursor = page.text("cursor");
        } while (!cursor.isEmpty());
        return sessions;
    }

    private DocumentBuilder findLabel(String user, String shared, String cursor) {
        return queryAsOperator(
                "ErasureService/FindLabel",
                "'label':'user=%s','shared':'%s','cursor':'%s'".formatted(user, shared, cursor));
    }

    /** Lets time pass, and then lets idle expiry, retention and the horizon finish their work. */
    private void passDays(int days) {
        day += days;
        pass(Duration.ofDays(days));
        var retention = new RetentionLimits(Duration.ofDays(MAX_AGE_DAYS).toMillis(), 0, 0, 0);
        for (String namespace : List.of(namespace(), threads())) {
            int idle = namespace.equals(namespace()) ? SESSION_IDLE_DAYS : THREAD_IDLE_DAYS;
            ManualSweep.pass(log(), namespace, Duration.ofDays(idle));
            propose(new SetRetention(ManualSweep.newId(), namespace, retention));
        }
        settle();
    }

    private void settle() {
        propose(new ExpireDue());
        while (log().query(machine -> machine.isRetentionDue(machine.logWallMillis())
                || machine.nextDeadlineMillis() <= machine.logWallMillis())) {
            propose(new ExpireDue());
            propose(new RetainDue());
        }
    }

    private void setHorizon() {
        propose(new SetHorizon(
                ManualSweep.newId(), Duration.ofDays(HORIZON_DAYS).toMillis()));
    }

    private String createTimeline() {
        assertThat(connect("TimelineService/CreateTimeline", "'name':'try'")).doesNotContain("\"code\"");
        return "try";
    }

    private String deleteTimeline(String name) {
        int number = log().query(machine -> Objects.requireNonNull(machine.timeline(namespace(), name))
                .timeline()
                .id());
        assertThat(connect("TimelineService/DeleteTimeline", "'number':" + number))
                .doesNotContain("\"code\"");
        return "";
    }

    private TreeStore restored(TreeStore backup) {
        TreeStore store = backup.copy();
        int _ = OfflineErasure.apply(
                StateMachine.open(store, Limits.DEFAULT),
                log().query(machine -> machine.erasures().list(0, Integer.MAX_VALUE)));
        return store;
    }

    /** Returns whether a restore is refused without {@code --accept-incomplete-erasures}. */
    private boolean needsConsent(TreeStore backup) {
        return !OfflineErasure.incomplete(
                        StateMachine.open(backup.copy(), Limits.DEFAULT),
                        log().query(machine -> machine.erasures().list(0, Integer.MAX_VALUE)))
                .isEmpty();
    }

    /** Returns the versions whose names or value contain a text. */
    private static Set<String> placesOf(String text, TreeStore store) {
        StateMachine machine = StateMachine.open(store.copy(), Limits.DEFAULT);
        Set<String> places = new TreeSet<>();
        LongStream.rangeClosed(1, machine.view().at().value())
                .mapToObj(at -> Objects.requireNonNull(machine.journal().find(new CommitTs(at))))
                .flatMap(commit -> commit.events().stream())
                .map(event -> event.key() + " " + event.version() + " "
                        + (event instanceof KeyEvent.EntryPut put
                                ? new String(put.value().utf8(), StandardCharsets.UTF_8)
                                : ""))
                .filter(place -> place.contains(text))
                .forEach(places::add);
        return places;
    }

    private static String newUser() {
        return "u-" + UUID.randomUUID();
    }

    private void write(String namespace, List<String> lines) {
        commit(SampleThread.puts(namespace, lines));
    }

    private void commit(List<KeyOperation> operations) {
        propose(new CommitTransaction(ManualSweep.newId(), operations, List.of(), List.of(), CommitOrigin.NONE));
    }

    private void propose(Command command) {
        log().propose(command).join();
    }

    private String namespace() {
        return agent("").namespace();
    }

    private String threads() {
        return namespace() + "-threads";
    }
}
