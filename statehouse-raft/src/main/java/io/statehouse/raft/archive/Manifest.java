package io.statehouse.raft.archive;

import io.statehouse.statemachine.CommitTs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The description of a base, which is a RocksDB checkpoint stored as pieces.
 *
 * @param cleanThrough the files hold no data of the erasures that finished up to this commit
 * @param sentBytes the size of the pieces that the archive did not have yet
 */
public record Manifest(StateHashes hashes, CommitTs cleanThrough, long sentBytes, List<File> files) {
    private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,200}");
    private static final Pattern PIECE_ID = Pattern.compile("[0-9a-f]{64}");

    public Manifest {
        files = List.copyOf(files);
    }

    /** A file of the checkpoint, which is the concatenation of its pieces. */
    public record File(String name, List<Piece> pieces) {
        public File {
            pieces = List.copyOf(pieces);
        }
    }

    /** A part of a file. The id is the SHA-256 of the contents, or its HMAC in an encrypted archive. */
    public record Piece(String id, int bytes) {
        static final String PREFIX = "pieces/";

        private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{2}/[0-9a-f]{64}");

        static boolean isName(String text) {
            return NAME.matcher(text).matches();
        }

        String name() {
            return PREFIX + id.substring(0, 2) + "/" + id;
        }
    }

    public List<Piece> pieces() {
        return files.stream().flatMap(file -> file.pieces().stream()).toList();
    }

    public long bytes() {
        return pieces().stream().mapToLong(Piece::bytes).sum();
    }

    byte[] encode() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        hashes.write(out);
        out.writeLong(cleanThrough.value());
        out.writeLong(sentBytes);
        out.writeInt(files.size());
        for (File file : files) {
            out.writeUTF(file.name());
            out.writeInt(file.pieces().size());
            for (Piece piece : file.pieces()) {
                out.writeUTF(piece.id());
                out.writeInt(piece.bytes());
            }
        }
        return bytes.toByteArray();
    }

    static Manifest decode(byte[] contents) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(contents));
        StateHashes hashes = StateHashes.read(in);
        var cleanThrough = new CommitTs(in.readLong());
        long sentBytes = in.readLong();
        List<File> files = new ArrayList<>();
        for (int filesLeft = in.readInt(); filesLeft > 0; filesLeft--) {
            String name = readMatching(in, FILE_NAME, "a plain file name");
            List<Piece> pieces = new ArrayList<>();
            for (int piecesLeft = in.readInt(); piecesLeft > 0; piecesLeft--) {
                pieces.add(new Piece(readMatching(in, PIECE_ID, "a piece id"), in.readInt()));
            }
            files.add(new File(name, pieces));
        }
        return new Manifest(hashes, cleanThrough, sentBytes, files);
    }

    private static String readMatching(DataInputStream in, Pattern pattern, String expected) throws IOException {
        String text = in.readUTF();
        if (!pattern.matcher(text).matches()) {
            throw new IOException("'" + text + "' is not " + expected);
        }
        return text;
    }
}
