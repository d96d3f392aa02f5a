package io.statehouse.client;

import io.statehouse.proto.v1.CleanDisksRequest;
import io.statehouse.proto.v1.EraseRequest;
import io.statehouse.proto.v1.EraseResponse;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ExportErasuresRequest;
import io.statehouse.proto.v1.ExportedErasure;
import io.statehouse.proto.v1.FindLabelRequest;
import io.statehouse.proto.v1.FindTextRequest;
import io.statehouse.proto.v1.FindTextResponse;
import io.statehouse.proto.v1.ListErasuresRequest;
import io.statehouse.proto.v1.ListErasuresResponse;
import io.statehouse.proto.v1.PreviewErasureRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Erases data from all history and from the members' disks. All calls need the operator role in the namespace. Obtain an instance
 * from {@link StatehouseClient#erasures()}. It shares that client's connections and is closed with it.
 */
public final class ErasureClient {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** An agent id has at most 1,024 bytes, and a session's agent id adds an 8-byte prefix to the session id. */
    private static final int SESSION_ID_BYTES_MAX = 1_016;

    private static final int SESSIONS_PER_ERASURE = 25;

    private final CallSender caller;
    private final UuidV7 ids;
    private final String namespace;

    ErasureClient(CallSender caller, UuidV7 ids, String namespace) {
        this.caller = caller;
        this.ids = ids;
        this.namespace = namespace;
    }

    /** Receives the progress of a search. */
    @FunctionalInterface
    public interface Progress {
        /**
         * Reports the progress of a search. Called after each page of the search except the last.
         *
         * @param timelineId the timeline that is being searched; 0 is main
         * @param commitTs the last commit searched on it
         * @param lastTs the newest commit of the store
         */
        void reached(int timelineId, long commitTs, long lastTs);
    }

    /**
     * {@return a client for the erasures of another namespace}
     *
     * @param other the namespace
     */
    public ErasureClient in(String other) {
        return new ErasureClient(caller, ids, other);
    }

    /**
     * {@return an estimate of what an erasure would remove}
     *
     * @param targets the data
     */
    public ErasurePreview preview(List<ErasureTarget> targets) {
        var request = PreviewErasureRequest.newBuilder()
                .setNamespace(namespace)
                .addAllTargets(wire(targets))
                .build();
        var found = caller.await(caller.call(ErasureServiceGrpc.getPreviewErasureMethod(), request, null));
        return new ErasurePreview(
                found.getVersions(),
                found.getCommits(),
                found.getLegacyCommits(),
                found.getTimelines(),
                found.getReaderTsList(),
                found.getComplete());
    }

    /**
     * Erases values and labels, and waits until no API returns them. This cannot be undone. The cluster's members
     * remove the bytes from their disks later; see {@link #awaitClean}.
     *
     * @param reason the reason, which is kept in the receipt and the audit log and so must not identify the person
     *     whose data is erased
     * @param targets the data
     * @return the receipt
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if a target names the current keys of leases, tool
     *     calls, approvals or budgets
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome; calling again is safe
     */
    public Erasure erase(String reason, ErasureTarget... targets) {
        return erase(reason, List.of(targets), false);
    }

    /**
     * Like {@link #erase(String, ErasureTarget...)}, optionally including names.
     *
     * @param reason the reason, which is kept in the receipt and the audit log
     * @param targets the data
     * @param names also erase the names of the keys and agents; a key that is reused starts at version 1
     * @return the receipt
     */
    public Erasure erase(String reason, List<ErasureTarget> targets, boolean names) {
        List<Erasure> receipts = eraseInParts(reason, targets, names);
        return receipts.get(receipts.size() - 1);
    }

    private List<Erasure> eraseInParts(String reason, List<ErasureTarget> targets, boolean names) {
        List<Erasure> receipts = new ArrayList<>();
        var request = EraseRequest.newBuilder()
                .setNamespace(namespace)
                .addAllTargets(wire(targets))
                .setNames(names)
                .setReason(reason);
        while (true) {
            String id = ids.next();
            EraseResponse started = caller.await(
                    caller.write(
                            ErasureServiceGrpc.getEraseMethod(),
                            request.setTxnId(id).build(),
                            id),
                    id);
            Erasure erasure = Erasure.of(started.getReceipt());
            while (!erasure.finished()) {
                pause();
                erasure = get(erasure.number());
            }
            receipts.add(erasure);
            if (!started.getMore()) {
                return receipts;
            }
        }
    }

    /**
     * Forgets a conversation: erases the targets, including their key and agent names. Also erases the event session
     * that has the conversation's ID, with its tool results and approvals. Adapters call this with the keys that they
     * use.
     *
     * @param conversationId the id of the conversation
     * @param reason the reason, which is kept in the receipt and the audit log
     * @param targets the keys of the conversation
     * @return the receipt
     */
    public Erasure forget(String conversationId, String reason, List<ErasureTarget> targets) {
        List<ErasureTarget> all = new ArrayList<>(targets);
        if (!conversationId.isEmpty()
                && conversationId.getBytes(StandardCharsets.UTF_8).length <= SESSION_ID_BYTES_MAX) {
            all.add(ErasureTarget.session(conversationId));
        }
        return erase(reason, all, true);
    }

    /**
     * {@return the sessions that {@link #eraseLabel} would erase} Changes nothing.
     *
     * @param label the label, such as {@code user=u-42}
     */
    public LabelErasure previewLabel(String label) {
        return findLabel(label, "");
    }

    /**
     * Erases the sessions that have a label, with their runs, approvals and tool results, and then the label's budgets,
     * spending and totals. This cannot be undone. It is not atomic; repeat it after any failure.
     *
     * <p>An adapter's conversations stay, and can then be found only by the returned IDs. Its {@code forgetUser} erases both.
     *
     * @param label the label, such as {@code user=u-42}
     * @param reason the reason, which is kept in the receipts and the audit log and so must not identify the person
     * @param shared the treatment of sessions that also have another value for the label
     * @param listener receives the progress; may be null
     * @return the sessions and the receipts
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if a session has a running run, or if
     *     {@code shared} refuses one that is shared or whose owner is unknown; nothing was erased
     */
    public LabelErasure eraseLabel(
            String label, String reason, LabelErasure.Shared shared, LabelErasure.@Nullable Listener listener) {
        LabelErasure.Listener notified = listener == null ? new LabelErasure.Listener() {} : listener;
        LabelErasure found = findLabel(label, shared.name().toLowerCase(Locale.ROOT));
        List<String> sessions = found.sessions().stream()
                .filter(session -> !session.kept())
                .map(LabelErasure.Session::id)
                .toList();
        notified.beforeErasure(sessions);
        List<Erasure> receipts = new ArrayList<>();
        for (int from = 0; from < sessions.size(); from += SESSIONS_PER_ERASURE) {
            List<String> batch = sessions.subList(from, Math.min(sessions.size(), from + SESSIONS_PER_ERASURE));
            batch.forEach(notified::beforeSession);
            receipts.addAll(eraseInParts(
                    reason, batch.stream().map(ErasureTarget::session).toList(), true));
            notified.progress(from + batch.size(), sessions.size());
        }
        receipts.addAll(eraseInParts(reason, List.of(ErasureTarget.label(label)), true));
        return new LabelErasure(found.sessions(), found.held(), receipts);
    }

    /**
     * Like {@link #eraseLabel} for the label {@code user}, but first erases each session's conversation. Adapters call
     * this with the keys that they use.
     *
     * @param user the value of the label
     * @param reason the reason, which is kept in the receipts and the audit log
     * @param shared the treatment of sessions that other users share
     * @param conversation returns the keys of a conversation, given its ID
     * @return the sessions and the receipts
     */
    public LabelErasure forgetUser(
            String user, String reason, LabelErasure.Shared shared, Function<String, ErasureTarget> conversation) {
        return eraseLabel("user=" + Objects.requireNonNull(user, "user"), reason, shared, new LabelErasure.Listener() {
            @Override
            public void beforeSession(String sessionId) {
                var _ = erase(reason, List.of(conversation.apply(sessionId)), true);
            }
        });
    }

    private LabelErasure findLabel(String label, String shared) {
        var request = FindLabelRequest.newBuilder()
                .setNamespace(namespace)
                .setLabel(label)
                .setShared(shared);
        Map<String, LabelErasure.Session> sessions = new LinkedHashMap<>();
        while (true) {
            var page = caller.await(caller.call(ErasureServiceGrpc.getFindLabelMethod(), request.build(), null));
            for (var one : page.getSessionsList()) {
                sessions.put(
                        one.getId(),
                        new LabelErasure.Session(
                                one.getId(),
                                one.getRuns(),
                                one.getShared(),
                                one.getRunning(),
                                one.getKept(),
                                one.getOwnerUnknown()));
            }
            if (page.getCursor().isEmpty()) {
                return new LabelErasure(List.copyOf(sessions.values()), page.getHeld(), List.of());
            }
            request.setCursor(page.getCursor());
        }
    }

    /**
     * {@return the receipt of an erasure}
     *
     * @param number the erasure
     * @throws StatehouseException.Refused with {@code NOT_FOUND} if the namespace has no such erasure
     */
    public Erasure get(long number) {
        if (number < 1) {
            throw new IllegalArgumentException("number is " + number + "; erasures are numbered from 1");
        }
        return Erasure.of(
                page(ListErasuresRequest.newBuilder().setNumber(number)).getReceipts(0));
    }

    /** {@return the receipts of the namespace, oldest first} */
    public List<Erasure> list() {
        List<Erasure> all = new ArrayList<>();
        long after = 0;
        do {
            ListErasuresResponse page = page(ListErasuresRequest.newBuilder().setAfter(after));
            page.getReceiptsList().forEach(receipt -> all.add(Erasure.of(receipt)));
            after = page.getNext();
        } while (after != 0);
        return all;
    }

    /**
     * Asks all members to remove the erased bytes from their disks now, and waits until they have.
     *
     * @param number the erasure
     * @param timeout how long to wait
     * @return the latest receipt, which is not {@linkplain Erasure#clean() clean} if the time ran out
     */
    public Erasure awaitClean(long number, Duration timeout) {
        long start = System.nanoTime();
        var request = CleanDisksRequest.newBuilder().setNamespace(namespace).build();
        Erasure erasure = get(number);
        while (!erasure.clean() && Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) < 0) {
            var _ = caller.await(caller.call(ErasureServiceGrpc.getCleanDisksMethod(), request, null));
            pause();
            erasure = get(number);
        }
        return erasure;
    }

    /**
     * Searches all history of the namespace, on all timelines, for a text, whether it is stored literally, JSON-escaped
     * or Base64-encoded. The server neither logs nor stores the text.
     *
     * @param text the text, at most 8 KiB
     * @param matches receives each version that contains the text
     * @param progress receives the position that the search has reached
     */
    public void find(String text, Consumer<TextMatch> matches, Progress progress) {
        var request = FindTextRequest.newBuilder().setNamespace(namespace).setText(text);
        while (true) {
            FindTextResponse page =
                    caller.await(caller.call(ErasureServiceGrpc.getFindTextMethod(), request.build(), null));
            page.getMatchesList()
                    .forEach(match -> matches.accept(new TextMatch(
                            match.getTimelineId(),
                            match.getAgentId(),
                            match.getKey(),
                            match.getVersion(),
                            match.getCommitTs(),
                            match.getPlace())));
            if (page.getDone()) {
                return;
            }
            progress.reached(page.getTimelineId(), page.getAfterTs(), page.getLastTs());
            request.setTimelineId(page.getTimelineId()).setAfterTs(page.getAfterTs());
        }
    }

    /**
     * Exports the erasures of all namespaces, for {@code statehoused restore --erasures}. Needs the operator role in all namespaces.
     *
     * @param lines receives the lines of the file, which hold no erased names
     * @return whether all erasures had finished; if not, export again later
     */
    public boolean export(Consumer<String> lines) {
        boolean isComplete = true;
        var request = ExportErasuresRequest.newBuilder();
        while (true) {
            var page = caller.await(caller.call(ErasureServiceGrpc.getExportErasuresMethod(), request.build(), null));
            if (page.getErasuresCount() == 0) {
                return isComplete;
            }
            for (ExportedErasure erasure : page.getErasuresList()) {
                String record =
                        Base64.getEncoder().encodeToString(erasure.getRecord().toByteArray());
                lines.accept("{\"number\":" + erasure.getNumber() + ",\"record\":\"" + record + "\"}");
                isComplete &= erasure.getFinished();
                request.setAfter(erasure.getNumber());
            }
        }
    }

    private ListErasuresResponse page(ListErasuresRequest.Builder request) {
        return caller.await(caller.call(
                ErasureServiceGrpc.getListErasuresMethod(),
                request.setNamespace(namespace).build(),
                null));
    }

    private static List<io.statehouse.proto.v1.ErasureTarget> wire(List<ErasureTarget> targets) {
        return targets.stream().map(ErasureTarget::wire).toList();
    }

    private void pause() {
        Executor delayed =
                CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
        var _ = caller.await(CompletableFuture.supplyAsync(() -> true, delayed));
    }
}
