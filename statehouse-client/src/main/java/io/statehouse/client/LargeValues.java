package io.statehouse.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.proto.file.Checksums;
import io.statehouse.proto.v1.CommitBulkRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.GetPartRequest;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.ValueParts;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Commits and reads values and transactions that are too large for one message, part by part.
 *
 * <p>A commit refers to its parts by hash. They are uploaded only when the server reports some missing, and the commit
 * is then retried with the same id.
 */
final class LargeValues {
    private static final int PART_BYTES = CommitPlan.PART_BYTES;

    /** Enough parts to saturate a connection; more would only use memory on both sides. */
    private static final int IN_FLIGHT_MAX = 4;

    /** The server may discard a part between two attempts, but only if the upload is unusually slow. */
    private static final int UPLOADS_MAX = 3;

    /** Extra time for a commit attempt whose parts the server must read first. */
    static final Duration CHECKED_WITHIN = Duration.ofSeconds(10);

    private final CallSender caller;

    LargeValues(CallSender caller) {
        this.caller = caller;
    }

    /** Commits as {@link CallSender#commit} does, with transactions and values of any size that the server accepts. */
    CompletableFuture<CommitResponse> commit(CommitRequest request, String transactionId) {
        if (CommitPlan.isSmall(request.getTransaction())) {
            return caller.commit(request, transactionId);
        }
        try {
            return commit(request, CommitPlan.of(request.getTransaction()));
        } catch (StatehouseException.Refused e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<CommitResponse> commit(CommitRequest request, CommitPlan plan) {
        String id = request.getTxnId();
        Set<PutPartRequest> parts = new LinkedHashSet<>();
        CommitRequest referring = referring(request, plan, parts);
        UnaryCall.MissingPartsUpload upload = uploading(parts, id);
        if (!plan.isBulk()) {
            return parts.isEmpty()
                    ? caller.commit(request, id)
                    : caller.writeWithParts(StatehouseServiceGrpc.getCommitMethod(), referring, id, upload);
        }
        Transaction transaction = caller.placed(referring).getTransaction();
        CommitPlan.requireAtMost(
                "bulkSerializedBytesMax", CommitPlan.BULK_SERIALIZED_BYTES_MAX, transaction.getSerializedSize());
        String namespace = transaction.getOperationsCount() > 0
                ? transaction.getOperations(0).getNamespace()
                : caller.options().namespace();
        var bulk = CommitBulkRequest.newBuilder()
                .setTxnId(id)
                .setNamespace(namespace)
                .addAllSha256(cut(transaction.toByteString(), namespace, parts).getSha256List());
        return caller.commitBulk(bulk.build(), upload);
    }

    /**
     * Returns a handler that uploads {@code parts} when the server reports some missing. The set is read at upload
     * time.
     */
    UnaryCall.MissingPartsUpload uploading(Set<PutPartRequest> parts, String transactionId) {
        var uploadsLeft = new AtomicInteger(UPLOADS_MAX);
        return refusal -> isMissingParts(refusal) && uploadsLeft.getAndDecrement() > 0
                ? send(List.copyOf(parts), transactionId)
                : null;
    }

    /**
     * A release without support for parts rejects the operation for having no action. The upload then fails with an
     * error that shows that the server is too old.
     */
    private static boolean isMissingParts(AttemptFailure refusal) {
        return refusal.code() == RefusalCode.PARTS_MISSING
                || "operations".equals(refusal.details().get("field"));
    }

    private CompletableFuture<Void> send(List<PutPartRequest> parts, String upload) {
        Map<String, Integer> counts = new HashMap<>();
        parts.forEach(part -> counts.merge(part.getNamespace(), 1, Integer::sum));
        return each(parts.size(), number -> {
            PutPartRequest part = parts.get(number);
            // With the count, the server accepts the first part only if all parts of the namespace fit.
            PutPartRequest request = part.toBuilder()
                    .setUpload(upload)
                    .setUploadParts(counts.getOrDefault(part.getNamespace(), 0))
                    .build();
            return caller.change(LargeValueServiceGrpc.getPutPartMethod(), request, false);
        });
    }

    /** Returns the request with references in place of its large values, and collects their parts. */
    private static CommitRequest referring(CommitRequest request, CommitPlan plan, Set<PutPartRequest> parts) {
        Transaction.Builder transaction = request.getTransaction().toBuilder();
        plan.large().stream().forEach(index -> {
            TransactionOperation operation = transaction.getOperations(index);
            ValueParts value = cut(CommitPlan.value(operation), operation.getNamespace(), parts);
            transaction.setOperations(index, referring(operation, value));
        });
        return request.toBuilder().setTransaction(transaction).build();
    }

    private static TransactionOperation.Builder referring(TransactionOperation operation, ValueParts value) {
        TransactionOperation.Builder referring = operation.toBuilder();
        if (operation.hasPutIfAbsent()) {
            return referring.setPutIfAbsent(PutIfAbsent.newBuilder().setParts(value));
        }
        return operation.hasAppend() ? referring.setAppendParts(value) : referring.setParts(value);
    }

    /** Cuts bytes into parts, adds them to {@code parts}, and returns the reference. */
    static ValueParts cut(ByteString bytes, String namespace, Set<PutPartRequest> parts) {
        ValueParts.Builder value = ValueParts.newBuilder().setBytes(bytes.size());
        for (int from = 0; from < bytes.size(); from += PART_BYTES) {
            ByteString content = bytes.substring(from, Math.min(bytes.size(), from + PART_BYTES));
            value.addSha256(sha256(content));
            parts.add(PutPartRequest.newBuilder()
                    .setNamespace(namespace)
                    .setContent(content)
                    .build());
        }
        return value.build();
    }

    private static ByteString sha256(ByteString content) {
        MessageDigest digest = Checksums.sha256();
        content.asReadOnlyByteBufferList().forEach(digest::update);
        return UnsafeByteOperations.unsafeWrap(digest.digest());
    }

    /** Returns a value whose parts are fetched when it is first read. */
    Json value(String namespace, ValueParts parts) {
        return Json.later(parts.getBytes(), () -> caller.await(text(namespace, parts)));
    }

    /** Fetches the text of a value in parts. */
    CompletableFuture<String> text(String namespace, ValueParts parts) {
        byte[] utf8 = new byte[Math.toIntExact(parts.getBytes())];
        return CallSender.map(
                each(parts.getSha256Count(), part -> fetch(namespace, parts.getSha256(part), part, utf8)),
                fetched -> new String(utf8, StandardCharsets.UTF_8));
    }

    private CompletableFuture<Boolean> fetch(String namespace, ByteString hash, int part, byte[] utf8) {
        var request = GetPartRequest.newBuilder()
                .setNamespace(namespace)
                .setSha256(hash)
                .build();
        var response = caller.read(LargeValueServiceGrpc.getGetPartMethod(), request, Read.local());
        return CallSender.map(response, found -> {
            found.getContent().copyTo(utf8, part * PART_BYTES);
            return true;
        });
    }

    /** Runs an action for each part with bounded concurrency. Stops at the first failure or on cancellation. */
    private static CompletableFuture<Void> each(int count, IntFunction<CompletableFuture<?>> action) {
        var next = new AtomicInteger();
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[IN_FLIGHT_MAX];
        Arrays.setAll(lanes, lane -> resume(next, count, action));
        var all = CompletableFuture.allOf(lanes);
        var _ = all.whenComplete((done, failure) -> next.addAndGet(count));
        return all;
    }

    private static CompletableFuture<Void> resume(
            AtomicInteger next, int count, IntFunction<CompletableFuture<?>> action) {
        int part = next.getAndIncrement();
        if (part >= count) {
            return CompletableFuture.completedFuture(null);
        }
        return action.apply(part)
                .whenComplete((done, failure) -> next.addAndGet(failure == null ? 0 : count))
                .thenCompose(done -> resume(next, count, action));
    }
}
