package io.statehouse.raft.snapshot;

import io.statehouse.raft.StateCopy.FileSum;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The files of a checkpoint, each with its length and SHA-256, which are verified before it is used. */
record SnapshotManifest(List<FileSum> files) {
    private static final int FORMAT = 1;
    private static final int FILES_MAX = 1_000_000;
    private static final int SHA256_BYTES = 32;

    SnapshotManifest {
        files = List.copyOf(files);
        files.forEach(file -> requirePlainName(file.name()));
    }

    static boolean isPlainName(String name) {
        return !name.isEmpty() && !name.startsWith(".") && !name.contains("/") && !name.contains("\\");
    }

    static void requirePlainName(String name) {
        if (!isPlainName(name)) {
            throw new IllegalArgumentException("'" + name + "' is not a plain file name");
        }
    }

    byte[] encode() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(FORMAT);
        out.writeInt(files.size());
        for (var file : files) {
            out.writeUTF(file.name());
            out.writeLong(file.bytes());
            out.write(HexFormat.of().parseHex(file.sha256()));
        }
        return bytes.toByteArray();
    }

    static SnapshotManifest decode(byte[] encoded) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(encoded));
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException("the snapshot manifest has format " + format + "; this release supports " + FORMAT);
        }
        int count = in.readInt();
        if (count < 0 || count > FILES_MAX) {
            throw new IOException("the snapshot has " + count + " files; the limit is " + FILES_MAX);
        }
        var files = new ArrayList<FileSum>();
        for (int i = 0; i < count; i++) {
            files.add(new FileSum(in.readUTF(), in.readLong(), HexFormat.of().formatHex(in.readNBytes(SHA256_BYTES))));
        }
        return new SnapshotManifest(files);
    }
}
