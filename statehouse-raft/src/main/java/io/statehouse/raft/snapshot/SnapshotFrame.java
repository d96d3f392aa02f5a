package io.statehouse.raft.snapshot;

import io.statehouse.raft.StateCopy;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;

/** One message of a snapshot transfer. */
public sealed interface SnapshotFrame {
    /** The next piece of a file; the pieces of a file come one after another and in order. */
    record Piece(String file, ByteBuffer bytes) implements SnapshotFrame {
        public Piece {
            SnapshotManifest.requirePlainName(file);
        }
    }

    /**
     * The file starts with the bytes that the receiver offered under its name; any further pieces continue it. Receivers of earlier
     * releases offer nothing, so they never get this frame.
     */
    record Keep(String file) implements SnapshotFrame {
        public Keep {
            SnapshotManifest.requirePlainName(file);
        }
    }

    /** The last message, which lists all files. */
    record End(SnapshotManifest manifest) implements SnapshotFrame {}

    int PIECE = 0;
    int END = 1;
    int KEEP = 2;

    static SnapshotFrame of(StateCopy.Piece piece) {
        return piece.skippedBytes() > 0 ? new Keep(piece.file()) : new Piece(piece.file(), piece.bytes());
    }

    default byte[] encode() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        switch (this) {
            case Piece piece -> {
                out.writeByte(PIECE);
                out.writeUTF(piece.file());
                Channels.newChannel(out).write(piece.bytes().duplicate());
            }
            case Keep keep -> {
                out.writeByte(KEEP);
                out.writeUTF(keep.file());
            }
            case End end -> {
                out.writeByte(END);
                out.write(end.manifest().encode());
            }
        }
        return bytes.toByteArray();
    }

    static SnapshotFrame decode(byte[] encoded) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(encoded));
        int kind = in.readUnsignedByte();
        if (kind == PIECE) {
            return new Piece(in.readUTF(), ByteBuffer.wrap(in.readAllBytes()));
        }
        if (kind == KEEP) {
            return new Keep(in.readUTF());
        }
        if (kind == END) {
            return new End(SnapshotManifest.decode(in.readAllBytes()));
        }
        throw new IOException("a snapshot frame of unknown kind " + kind);
    }
}
