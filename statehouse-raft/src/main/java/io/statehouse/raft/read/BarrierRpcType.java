package io.statehouse.raft.read;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/** Ratis's gRPC transport with the read barrier's appenders. Ratis instantiates it by class name. */
public final class BarrierRpcType implements RpcType {
    /** The key of the {@link AppenderRegistry} in a server's parameters. */
    public static final String REGISTRY = "statehouse.appender.registry";

    @Override
    public String name() {
        return "STATEHOUSE_GRPC";
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new BarrierFactory(parameters, parameters.getNonNull(REGISTRY, AppenderRegistry.class));
    }
}
