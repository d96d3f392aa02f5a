package io.statehouse.node.grpc.training;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;

/** One of the ways in which clients call a node. */
interface Transport {
    /** Calls a unary method and discards its response. Throws if the call fails. */
    <Q extends Message> void call(MethodDescriptor<Q, ?> method, Q request);
}
