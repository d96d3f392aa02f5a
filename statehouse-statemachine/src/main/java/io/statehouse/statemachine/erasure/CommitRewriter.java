package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.JournalRedaction;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.LedgerCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.journal.HashChain;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.retention.HorizonStep;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.Fingerprint;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Rewrites commits for one step of an erasure: their events, the rows derived from them, and their stored replies. */
final class CommitRewriter {
    private final ErasureScope scope;
    private final ErasureReceipt.Request request;
    private final ErasureContext context;
    private final WriteUnit unit;
    private final ErasureBudget budget;
    private final VersionRows versions;
    private final Anchors anchors;
    private final Set<CommitTs> rewritten = new TreeSet<>();
    private final Map<CommitTs, byte[]> chainHashesBefore = new HashMap<>();
    private ErasureReceipt.Tally tally;

    CommitRewriter(ErasureScope scope, ErasureReceipt before, ErasureContext context, ErasureBudget budget) {
        this.scope = scope;
        this.request = before.request();
        this.context = context;
        this.unit = context.unit();
        this.budget = budget;
        this.versions = new VersionRows(context);
        this.tally = before.tally();
        this.anchors = new Anchors(scope, before.anchors());
    }

    ErasureReceipt.Tally tally() {
        return tally;
    }

    List<ErasureReceipt.Anchor> anchors() {
        return anchors.all();
    }

    /**
     * Charges for a commit that the step will rewrite. The voucher of one from before feature level 11 needs the previous commit's
     * hash, and that commit may be far larger.
     */
    void reserve(JournalRecord record) {
        if (record.isLegacy()) {
            byte[] _ = chainHashBefore(record.commit().commitTs());
        }
    }

    /** Erases a commit's events in a lane, and returns whether anything was left to erase. */
    boolean eraseWrites(CommitTs at, Lane lane) {
        JournalRecord record = JournalRecord.of(at, unit);
        CommittedTransaction commit = record.commit();
        JournalRedaction redaction = record.redact();
        CommitOrigin origin = Origins.ofWriter(record, request);
        boolean isChanged = !origin.equals(commit.origin());
        Set<Agent> unnamedAgents = new LinkedHashSet<>();
        for (int position : lane.covered(commit, scope)) {
            KeyEvent event = commit.events().get(position);
            anchors.addOperation(record, position);
            if (record.hasCommitment(position)) {
                redaction.eraseValue(position);
                tally = tally.plus(1, 0);
                isChanged = true;
            }
            if (event instanceof KeyEvent.EntryPut put) {
                eraseParts(KeyCodec.ofVersion(KeyCodec.ofKey(put.key()), at, put.version()), put.value());
                versions.replaceWithTombstone(put, commit);
            }
            if (scope.coversName(event.key()) && !event.key().equals(scope.placeholderOf(event.key()))) {
                Key placeholder = scope.placeholderOf(event.key());
                redaction.eraseName(position, placeholder);
                versions.remove(event, commit, record.expiresMillis(position));
                if (placeholder.agent().id().isEmpty()) {
                    unnamedAgents.add(event.key().agent());
                }
                isChanged = true;
            }
        }
        unnamedAgents.forEach(agent -> versions.unlist(agent, at));
        if (isChanged) {
            store(record, redaction, origin);
        }
        return isChanged;
    }

    /** Removes the erased names from a commit's read set. */
    void eraseReads(CommitTs at) {
        JournalRecord record = JournalRecord.of(at, unit);
        budget.spend(record);
        reserve(record);
        store(record, record.redact(), Origins.ofReader(record.commit(), request));
    }

    void eraseParts(byte[] version, JsonBytes value) {
        if (value.isInParts()) {
            tally = tally.plus(0, Parts.erase(version, value, this::covers, unit));
        }
    }

    /** Whether the scope covers the version with this row key. */
    boolean covers(byte[] version) {
        return scope.covers(KeyCodec.keyAt(version, 0), KeyCodec.versionOfVersion(version));
    }

    /** Points all rewritten rows at the commit that closes the step, and returns the vouchers that it must hold. */
    List<Voucher> vouch(CommitTs closing) {
        List<Voucher> vouchers = new ArrayList<>();
        for (CommitTs at : rewritten) {
            JournalRecord record = JournalRecord.of(at, unit);
            context.rewrites().put(at, record.withVouchedBy(closing), unit);
            vouchers.add(new Voucher(at, HashChain.voucher(record, () -> chainHashBefore(at))));
        }
        return vouchers;
    }

    private byte[] chainHashBefore(CommitTs at) {
        return at.value() == 1 ? new byte[Sha256.BYTES] : chainHashesBefore.computeIfAbsent(at, this::readHashBefore);
    }

    private byte[] readHashBefore(CommitTs at) {
        byte[] row = JournalCodec.rowOf(new CommitTs(at.value() - 1), unit);
        budget.bytes().spend(row.length);
        return JournalCodec.decodeChainHash(row);
    }

    private void store(JournalRecord record, JournalRedaction redaction, CommitOrigin origin) {
        CommittedTransaction commit = record.commit();
        CommitTs at = commit.commitTs();
        redaction.setOrigin(origin);
        if (request.isExact() && scope.withNames()) {
            locateErasedReads(record, redaction);
        }
        redaction.setReadSet(eraseReads(commit));
        // The closing commit's number is not known yet; vouch() corrects it.
        context.rewrites().put(at, redaction.build(context.entropy(), at), unit);
        eraseReply(commit, commit.txnId().common());
        eraseReply(commit, commit.txnId().ownedBy(commit.owner()));
        if (rewritten.add(at)) {
            if (scope.withNames()) {
                HorizonStep.revisit(scope.namespace(), at, unit);
            }
            tally = tally.plusCommit(at, record.isLegacy(), request);
        }
    }

    private void locateErasedReads(JournalRecord record, JournalRedaction redaction) {
        List<Integer> positions = record.readPositions();
        List<Integer> erased = new ArrayList<>();
        for (int index = 0; index < positions.size(); index++) {
            Key key = record.commit().readSet().get(index).key();
            if (scope.coversName(key)) {
                anchors.addRead(record, key, positions.get(index));
                erased.add(positions.get(index));
            }
        }
        redaction.addErasedReads(erased);
    }

    /** Returns the reads that stay. A rewritten event has a nonce, so all of them are indexed, also those of absent keys. */
    private List<RecordedRead> eraseReads(CommittedTransaction commit) {
        List<RecordedRead> kept = new ArrayList<>();
        for (RecordedRead read : commit.readSet()) {
            byte[] row = KeyCodec.ofListed(
                    KeyCodec.ofReaders(KeyCodec.ofKey(read.key()), read.version()), commit.commitTs());
            if (scope.coversName(read.key())) {
                unit.delete(Table.READERS, row);
                continue;
            }
            kept.add(read);
            if (read.version() == 0) {
                unit.put(Table.READERS, row, new byte[0]);
            }
        }
        return kept;
    }

    /** Without a fingerprint, the reply answers any retry under the id. */
    private void eraseReply(CommittedTransaction commit, TxnId id) {
        byte[] key = KeyCodec.ofTxn(id);
        byte[] row = unit.get(Table.LEDGER, key);
        KeptReply kept = row == null ? null : LedgerCodec.decode(row);
        if (kept != null
                && kept.reply() instanceof Reply.Committed reply
                && reply.commitTs().equals(commit.commitTs())) {
            Reply left = reply.showing(deleted -> !scope.coversName(deleted.key()));
            unit.put(
                    Table.LEDGER,
                    key,
                    LedgerCodec.encode(new KeptReply(Fingerprint.NO_REQUEST, kept.keptWallMillis(), left, false)));
        }
    }
}
