package io.statehouse.statemachine.space;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Estimates the bytes of a store's files from their block indexes. Rows that are not flushed yet are not counted. */
public final class StoreSpace {
    /** The tables whose row keys begin with a timeline, a namespace and an agent. */
    private static final List<Table> BY_AGENT =
            List.of(Table.VERSIONS, Table.AGENT_EVENTS, Table.READERS, Table.KEYS, Table.HEADS, Table.AGENTS);

    /** No key of the tables of transaction ids begins with this byte. */
    private static final byte[] AFTER_IDS = {(byte) 0xFF};

    private final Store store;
    private final CommitTs last;

    public StoreSpace(Store store, CommitTs last) {
        this.store = store;
        this.last = last;
    }

    /** Returns the bytes outside the journal of the agents whose ids begin with a prefix. */
    public long ofAgents(TimelineId timeline, String namespace, String prefix) {
        return under(KeyCodec.ofPrefix(KeyCodec.ofNamespace(timeline, namespace), prefix));
    }

    /** Returns the bytes of one agent outside the journal. */
    public long ofAgent(Agent agent) {
        return under(KeyCodec.ofAgent(agent));
    }

    /** Returns the bytes of the parts of a namespace's large values, which its timelines share. */
    public long ofLargeValues(String namespace) {
        return store.fileBytes(Table.READERS, PartCodec.contents(namespace));
    }

    /** Returns the bytes of all transaction ids and stored replies. */
    public long ofTransactionIds() {
        KeyRange all = KeyRange.between(new byte[0], AFTER_IDS);
        return Stream.of(Table.TRANSACTIONS, Table.LEDGER, Table.REFUSALS)
                .mapToLong(table -> store.fileBytes(table, all))
                .sum();
    }

    /** Returns the bytes of the hashes and versions that remain of dropped names. */
    public long ofDroppedNames() {
        return store.fileBytes(Table.META, HorizonCodec.all());
    }

    /**
     * Divides the journal's bytes among groups of agents, by reading a bounded sample of its commits.
     *
     * @param empty the group of the commits that name no key
     */
    public <G> Map<G, Long> ofJournal(Function<Agent, G> groupOf, G empty) {
        return new JournalSample<>(store, groupOf, empty).upTo(last);
    }

    private long under(byte[] prefix) {
        return store.fileBytes(Table.META, KeyIndexCodec.under(prefix))
                + BY_AGENT.stream()
                        .mapToLong(table -> store.fileBytes(table, KeyRange.ofPrefix(prefix)))
                        .sum();
    }
}
