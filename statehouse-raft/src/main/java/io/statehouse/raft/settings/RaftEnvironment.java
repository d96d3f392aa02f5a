package io.statehouse.raft.settings;

import io.statehouse.raft.Halt;
import io.statehouse.raft.LogObserver;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.ratis.conf.RaftProperties;

/**
 * What a member is told from outside.
 *
 * @param observer hears what the log does
 * @param change may alter what {@link RaftSettings} chose, before it is checked; tests show so what a setting does
 */
public record RaftEnvironment(
        Clock clock, RandomGenerator random, Halt halt, LogObserver observer, Consumer<RaftProperties> change) {}
