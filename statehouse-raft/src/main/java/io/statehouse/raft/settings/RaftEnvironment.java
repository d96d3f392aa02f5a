package io.statehouse.raft.settings;

import io.statehouse.raft.Halt;
import io.statehouse.raft.LogObserver;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.ratis.conf.RaftProperties;

/**
 * A member's external dependencies.
 *
 * @param observer receives log events
 * @param change may modify the properties from {@link RaftSettings} before they are checked; tests use it to show the
 *     effect of a setting
 */
public record RaftEnvironment(
        Clock clock, RandomGenerator random, Halt halt, LogObserver observer, Consumer<RaftProperties> change) {}
