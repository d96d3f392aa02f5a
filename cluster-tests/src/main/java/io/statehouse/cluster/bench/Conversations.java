package io.statehouse.cluster.bench;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Writes reproducible conversations, each under its own agent. A turn is one commit of a random message and a small head key. */
final class Conversations {
    private static final int TURNS = 50;
    private static final int RANDOM_BYTES_PER_TURN = 6 << 10;

    /** The turns of this many conversations interleave. */
    private static final int CONCURRENT = 64;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<String> stored = new ArrayList<>();
    private int made;

    /** Adds conversations until their messages exceed a size after compression. */
    void fill(StatehouseClient client, int megabytes) {
        while ((long) made * TURNS * RANDOM_BYTES_PER_TURN < (long) megabytes << 20) {
            add(client, CONCURRENT);
        }
    }

    void add(StatehouseClient client, int count) {
        List<String> ids = IntStream.range(0, count)
                .mapToObj(unused -> "conversation-" + Long.toHexString(random.nextLong()))
                .toList();
        for (int turn = 0; turn < TURNS; turn++) {
            List<CompletableFuture<?>> commits = new ArrayList<>();
            for (String id : ids) {
                commits.add(client.commitAsync(turn(id, turn)));
            }
            commits.forEach(CompletableFuture::join);
        }
        stored.addAll(ids);
        made += count;
    }

    /** Returns the id of a conversation that was not returned before. */
    String takeRandom() {
        return stored.remove(random.nextInt(stored.size()));
    }

    private Commit turn(String id, int number) {
        byte[] message = new byte[RANDOM_BYTES_PER_TURN];
        random.nextBytes(message);
        return Commit.builder()
                .put(id, "messages/" + number, Json.of(Base64.getEncoder().encodeToString(message)))
                .put(id, "head", Json.of(number))
                .build();
    }
}
