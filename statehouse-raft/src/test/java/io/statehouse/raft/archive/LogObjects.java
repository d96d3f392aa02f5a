package io.statehouse.raft.archive;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Writes well-formed log objects with entries that a test chooses. */
public final class LogObjects {
    private LogObjects() {}

    public static void write(
            ClusterArchive archive, LogName name, List<LogObject.Entry> entries, @Nullable StateHashes hashes)
            throws IOException {
        try (var writer = new LogObject.Writer()) {
            for (LogObject.Entry entry : entries) {
                writer.add(
                        entry.position().term(),
                        ByteString.copyFrom(entry.batch().duplicate()));
            }
            archive.write(name.toString(), writer.finish(hashes), new Random(1));
        }
    }
}
