package io.statehouse.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.proto.file.Checksums;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.GetPartRequest;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.ValueParts;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Carries values that are too large for one message, part by part.
 *
 * <p>A commit names the parts of its large values. Only when the server says that it lacks some are they sent, and the commit is repeated under
 * its id: so a value that the server has already is not sent again, nor one whose commit was answered and not heard.
 */
final class LargeValues {
    /** All three as the contract has them. */
    private static final int PART_BYTES = 1 << 18;

    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int TRANSACTION_BYTES_MAX = 4 << 20;

    /** As many as keep a line busy; more would be memory on both sides. */
    private static final int UNDER_WAY_MAX = 4;

    /** The server may let go of a part between two tries, which no usual upload is slow enough for. */
    private static final int UPLOADS_MAX = 3;

    /** How much longer than another commit one may take whose parts the server reads first. */
    static final Duration CHECKED_WITHIN = Duration.ofSeconds(10);

    private final CallSender caller;

    LargeValues(CallSender caller) {
        this.caller = caller;
    }

    /** Commits as {@link CallSender#commit} does, with values of any size that the server takes. */
    CompletableFuture<CommitResponse> commit(CommitRequest request, String transactionId) {
        int bytes = request.getSerializedSize();
        if (bytes <= VALUE_BYTES_MAX) {
            return caller.commit(request, transactionId);
        }
        List<PutPartRequest> parts = new ArrayList<>();
        CommitRequest referring =
                referring(request, bytes > TRANSACTION_BYTES_MAX ? PART_BYTES : VALUE_BYTES_MAX, parts);
        if (parts.isEmpty()) {
            return caller.commit(request, transactionId);
        }
        var uploadsLeft = new AtomicInteger(UPLOADS_MAX);
        return caller.commit(
                referring,
                transactionId,
                refusal -> isLacking(refusal) && uploadsLeft.getAndDecrement() > 0 ? send(parts, transactionId) : null);
    }

    /** A release that knows no parts finds an operation without an action; the next call says that it is too old. */
    private static boolean isLacking(AttemptFailure refusal) {
        return refusal.code() == RefusalCode.PARTS_MISSING
                || "operations".equals(refusal.details().get("field"));
    }

    private CompletableFuture<Void> send(List<PutPartRequest> parts, String upload) {
        Map<String, Integer> counts = new HashMap<>();
        parts.forEach(part -> counts.merge(part.getNamespace(), 1, Integer::sum));
        return each(parts.size(), number -> {
            PutPartRequest part = parts.get(number);
            // There is room for all parts of a namespace once the first is taken.
            PutPartRequest request = part.toBuilder()
                    .setUpload(upload)
                    .setUploadParts(counts.getOrDefault(part.getNamespace(), 0))
                    .build();
            return caller.change(LargeValueServiceGrpc.getPutPartMethod(), request, false);
        });
    }

    /** The request with references in the place of values over a size, whose parts are collected once each. */
    private static CommitRequest referring(CommitRequest request, int bytesMax, List<PutPartRequest> parts) {
        Transaction.Builder transaction = request.getTransaction().toBuilder();
        Set<ByteString> known = new HashSet<>();
        for (int index = 0; index < transaction.getOperationsCount(); index++) {
            TransactionOperation operation = transaction.getOperations(index);
            boolean isPut = operation.hasJson();
            ByteString json =
                    isPut ? operation.getJson() : operation.getPutIfAbsent().getJson();
            if (json.size() > bytesMax) {
                ValueParts value = cut(json, operation.getNamespace(), known, parts);
                TransactionOperation.Builder referring = operation.toBuilder();
                var unused = isPut
                        ? referring.setParts(value)
                        : referring.setPutIfAbsent(
                                operation.getPutIfAbsent().toBuilder().setParts(value));
                transaction.setOperations(index, referring);
            }
        }
        return request.toBuilder().setTransaction(transaction).build();
    }

    private static ValueParts cut(
            ByteString json, String namespace, Set<ByteString> known, List<PutPartRequest> parts) {
        ValueParts.Builder value = ValueParts.newBuilder().setBytes(json.size());
        for (int from = 0; from < json.size(); from += PART_BYTES) {
            ByteString content = json.substring(from, Math.min(json.size(), from + PART_BYTES));
            ByteString hash = sha256(content);
            value.addSha256(hash);
            if (known.add(hash.concat(ByteString.copyFromUtf8(namespace)))) {
                parts.add(PutPartRequest.newBuilder()
                        .setNamespace(namespace)
                        .setContent(content)
                        .build());
            }
        }
        return value.build();
    }

    private static ByteString sha256(ByteString content) {
        MessageDigest digest = Checksums.sha256();
        content.asReadOnlyByteBufferList().forEach(digest::update);
        return UnsafeByteOperations.unsafeWrap(digest.digest());
    }

    /** A value that was answered by its parts, which are fetched when the value is first read. */
    Json value(String namespace, ValueParts parts) {
        return Json.later(parts.getBytes(), () -> text(namespace, parts));
    }

    private String text(String namespace, ValueParts parts) {
        byte[] utf8 = new byte[Math.toIntExact(parts.getBytes())];
        caller.await(each(parts.getSha256Count(), part -> fetch(namespace, parts.getSha256(part), part, utf8)));
        return new String(utf8, StandardCharsets.UTF_8);
    }

    private CompletableFuture<Boolean> fetch(String namespace, ByteString hash, int part, byte[] utf8) {
        var request = GetPartRequest.newBuilder()
                .setNamespace(namespace)
                .setSha256(hash)
                .build();
        var answer = caller.read(LargeValueServiceGrpc.getGetPartMethod(), request, Read.local());
        return CallSender.map(answer, found -> {
            found.getContent().copyTo(utf8, part * PART_BYTES);
            return true;
        });
    }

    /** Does something with every part, a few at a time; the first failure ends it, and so does cancelling. */
    private static CompletableFuture<Void> each(int count, IntFunction<CompletableFuture<?>> deed) {
        var next = new AtomicInteger();
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[UNDER_WAY_MAX];
        Arrays.setAll(lanes, lane -> goOn(next, count, deed));
        var all = CompletableFuture.allOf(lanes);
        var unused = all.whenComplete((done, failure) -> next.addAndGet(count));
        return all;
    }

    private static CompletableFuture<Void> goOn(AtomicInteger next, int count, IntFunction<CompletableFuture<?>> deed) {
        int part = next.getAndIncrement();
        if (part >= count) {
            return CompletableFuture.completedFuture(null);
        }
        return deed.apply(part)
                .whenComplete((done, failure) -> next.addAndGet(failure == null ? 0 : count))
                .thenCompose(done -> goOn(next, count, deed));
    }
}
