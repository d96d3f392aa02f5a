package io.statehouse.raft.archive;

import io.statehouse.statemachine.state.Applied;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;

/** The chain hash and the state digest in hex, with which a restore checks that it has reproduced the cluster's state. */
public record StateHashes(String chain, String digest) {
    public static StateHashes of(Applied applied) {
        return new StateHashes(
                HexFormat.of().formatHex(applied.chainHash()), applied.digest().toString());
    }

    static StateHashes read(DataInputStream in) throws IOException {
        return new StateHashes(in.readUTF(), in.readUTF());
    }

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(chain);
        out.writeUTF(digest);
    }

    @Override
    public String toString() {
        return "chain " + chain + ", state " + digest;
    }
}
