package io.statehouse.cluster.conformance;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.statehouse.conformance.v1.ConformancePayload;
import io.statehouse.conformance.v1.ConformanceServiceGrpc;
import io.statehouse.conformance.v1.Error;
import io.statehouse.conformance.v1.Header;
import io.statehouse.conformance.v1.IdempotentUnaryRequest;
import io.statehouse.conformance.v1.IdempotentUnaryResponse;
import io.statehouse.conformance.v1.ServerStreamRequest;
import io.statehouse.conformance.v1.ServerStreamResponse;
import io.statehouse.conformance.v1.StreamResponseDefinition;
import io.statehouse.conformance.v1.UnaryRequest;
import io.statehouse.conformance.v1.UnaryResponse;
import io.statehouse.conformance.v1.UnaryResponseDefinition;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers what each request of the suite asks to be answered. */
final class ConformanceService {
    private ConformanceService() {}

    /** Answers a request, on a thread of its own. */
    private interface Answering<Q, R> {
        void answer(Q request, Told told, ServerCall<Q, R> call) throws InterruptedException;
    }

    /** What came with a request, and whether its caller has gone. */
    private record Told(ConformancePayload.RequestInfo info, CountDownLatch gone) {
        void delay(int millis) throws InterruptedException {
            var _ = gone.await(millis, TimeUnit.MILLISECONDS);
        }
    }

    static ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(ConformanceServiceGrpc.getServiceDescriptor())
                .addMethod(
                        ConformanceServiceGrpc.getUnaryMethod(),
                        handler(one(
                                UnaryRequest::getResponseDefinition,
                                payload -> UnaryResponse.newBuilder()
                                        .setPayload(payload)
                                        .build())))
                .addMethod(
                        ConformanceServiceGrpc.getIdempotentUnaryMethod(),
                        handler(one(
                                IdempotentUnaryRequest::getResponseDefinition,
                                payload -> IdempotentUnaryResponse.newBuilder()
                                        .setPayload(payload)
                                        .build())))
                .addMethod(ConformanceServiceGrpc.getServerStreamMethod(), handler(ConformanceService::many))
                .addMethod(
                        ConformanceServiceGrpc.getUnimplementedMethod(),
                        handler((request, told, call) -> call.close(Status.UNIMPLEMENTED, new Metadata())))
                .build();
    }

    private static <Q extends Message, R> ServerCallHandler<Q, R> handler(Answering<Q, R> answering) {
        return (call, headers) -> new ServerCall.Listener<>() {
            private final CountDownLatch gone = new CountDownLatch(1);
            private @Nullable Q request;

            @Override
            public void onMessage(Q message) {
                request = message;
            }

            @Override
            public void onHalfClose() {
                Q asked = Objects.requireNonNull(request);
                var told = new Told(info(asked, headers, Context.current().getDeadline()), gone);
                Thread.startVirtualThread(() -> {
                    try {
                        answering.answer(asked, told, call);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
            }

            @Override
            public void onCancel() {
                gone.countDown();
            }
        };
    }

    private static ConformancePayload.RequestInfo info(Message request, Metadata headers, @Nullable Deadline deadline) {
        var info = ConformancePayload.RequestInfo.newBuilder().addRequests(Any.pack(request));
        for (String name : headers.keys()) {
            if (!name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                Header.Builder header = Header.newBuilder().setName(name);
                Objects.requireNonNull(headers.getAll(ascii(name))).forEach(header::addValue);
                info.addRequestHeaders(header);
            }
        }
        if (deadline != null) {
            info.setTimeoutMs(deadline.timeRemaining(TimeUnit.MILLISECONDS));
        }
        if (!headers.containsKey(ascii("content-type"))) {
            info.setConnectGetInfo(ConformancePayload.ConnectGetInfo.getDefaultInstance());
        }
        return info.build();
    }

    private static <Q, R> Answering<Q, R> one(
            Function<Q, UnaryResponseDefinition> definition, Function<ConformancePayload, R> form) {
        return (request, told, call) -> {
            UnaryResponseDefinition asked = definition.apply(request);
            told.delay(asked.getResponseDelayMs());
            call.sendHeaders(metadata(asked.getResponseHeadersList()));
            Metadata trailers = metadata(asked.getResponseTrailersList());
            if (asked.hasError()) {
                fail(call, asked.getError(), told.info(), trailers);
            } else {
                call.sendMessage(form.apply(ConformancePayload.newBuilder()
                        .setData(asked.getResponseData())
                        .setRequestInfo(told.info())
                        .build()));
                call.close(Status.OK, trailers);
            }
        };
    }

    private static void many(
            ServerStreamRequest request, Told told, ServerCall<ServerStreamRequest, ServerStreamResponse> call)
            throws InterruptedException {
        StreamResponseDefinition asked = request.getResponseDefinition();
        Metadata trailers = metadata(asked.getResponseTrailersList());
        call.sendHeaders(metadata(asked.getResponseHeadersList()));
        for (int i = 0; i < asked.getResponseDataCount(); i++) {
            told.delay(asked.getResponseDelayMs());
            var payload = ConformancePayload.newBuilder().setData(asked.getResponseData(i));
            if (i == 0) {
                payload.setRequestInfo(told.info());
            }
            call.sendMessage(
                    ServerStreamResponse.newBuilder().setPayload(payload).build());
        }
        if (asked.hasError()) {
            fail(call, asked.getError(), asked.getResponseDataCount() == 0 ? told.info() : null, trailers);
        } else {
            call.close(Status.OK, trailers);
        }
    }

    private static void fail(
            ServerCall<?, ?> call, Error error, ConformancePayload.@Nullable RequestInfo info, Metadata trailers) {
        var status = com.google.rpc.Status.newBuilder()
                .setCode(error.getCode().getNumber())
                .setMessage(error.getMessage())
                .addAllDetails(error.getDetailsList());
        if (info != null) {
            status.addDetails(Any.pack(info));
        }
        StatusRuntimeException failure = StatusProto.toStatusRuntimeException(status.build(), trailers);
        call.close(failure.getStatus(), Objects.requireNonNull(failure.getTrailers()));
    }

    private static Metadata metadata(List<Header> headers) {
        Metadata metadata = new Metadata();
        headers.forEach(header -> header.getValueList().forEach(value -> metadata.put(ascii(header.getName()), value)));
        return metadata;
    }

    private static Metadata.Key<String> ascii(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
