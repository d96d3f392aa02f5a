package io.statehouse.raft.propose;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.Registered;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/**
 * A Java Flight Recorder event for one stage of a batch. It costs almost nothing unless a recording is running.
 *
 * <p>The leader records {@code propose}, {@code replicate} and {@code answer} by batch number. Every replica records
 * {@code apply} by log index, and {@code flush}, which commits do not wait for.
 */
@Name("io.statehouse.CommitStage")
@Label("Commit Stage")
@Category("Statehouse")
@Description("One processing stage of a batch of commits on this member")
@StackTrace(false)
@Registered(false)
public final class CommitStage extends Event {
    static final String PROPOSE = "propose";
    static final String REPLICATE = "replicate";
    static final String ANSWER = "answer";
    public static final String APPLY = "apply";
    public static final String FLUSH = "flush";

    static {
        // Registration loads much of the recorder, which would delay the first commit, so it waits for the first
        // recording.
        FlightRecorder.addListener(new FlightRecorderListener() {
            @Override
            public void recorderInitialized(FlightRecorder recorder) {
                FlightRecorder.register(CommitStage.class);
            }
        });
    }

    @Label("Stage")
    final String stage;

    @Label("Batch")
    @Description("Batch number assigned by the leader; 0 for the apply and flush stages")
    final long batch;

    @Label("Log Index")
    @Description("Raft log index of the entry; 0 if not yet known")
    final long index;

    @Label("Commands")
    public int commands;

    @Label("Bytes")
    @DataAmount
    public int bytes;

    @Label("Queued")
    @Description("Time that the first command was queued before its batch was formed")
    @Timespan
    long queued;

    private CommitStage(String stage, long batch, long index) {
        this.stage = stage;
        this.batch = batch;
        this.index = index;
    }

    /** Begins a leader stage, identified by batch number. */
    static CommitStage ofBatch(String stage, long batch) {
        var event = new CommitStage(stage, batch, 0);
        event.begin();
        return event;
    }

    /** Begins a replica stage, identified by log index. */
    public static CommitStage atIndex(String stage, long index) {
        var event = new CommitStage(stage, 0, index);
        event.begin();
        return event;
    }
}
