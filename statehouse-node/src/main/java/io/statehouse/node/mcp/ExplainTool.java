package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.history.ProvenanceService;
import io.statehouse.node.history.ProvenanceService.Subject;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.Provenance;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The MCP tool {@code explain}, which reports what a version was based on and which later writes read it. */
record ExplainTool(ProvenanceService provenance) {
    private static final int LATER_MAX = 10;

    /** Maximum number of keys listed for each later transaction. */
    private static final int KEYS_OF_LATER_MAX = 10;

    JsonNode explain(MethodCall call, Params params) {
        Key key = ToolParams.agent(call, params).key(params.name("key"));
        Rest rest = Rest.of(ToolParams.text(params, "after"));
        long requested = rest.version() > 0 ? rest.version() : params.whole("version", 0, Long.MAX_VALUE);
        long version = requested > 0 ? requested : call.query(ReadPoint.NOW, view -> newest(view, key));
        ProvenanceService.Explanation why = call.await(
                provenance.explain(
                        call.caller(),
                        new ProvenanceService.Query(
                                new Subject.Version(key, version),
                                ReadPoint.NOW.freshness(),
                                rest.reads(),
                                rest.later(),
                                LATER_MAX)),
                false);
        KeyEvent made = why.commit().events().stream()
                .filter(event -> event.key().equals(key))
                .findFirst()
                .orElseThrow(() -> unknown(key));
        List<JsonNode> reads = shown(call, why.reads());
        DocumentBuilder result = ChangesTool.shown(call, why.commit(), made)
                .with("based_on", DocumentBuilder.list(reads))
                .with(
                        "led_to",
                        DocumentBuilder.list(why.readers().stream()
                                .map(reader -> reader.read().txnId())
                                .distinct()
                                .flatMap(id -> written(call, new Subject.Transaction(id)).stream())
                                .toList()));
        int listed = rest.reads() + reads.size();
        Provenance.Position later = why.next();
        if (listed >= why.commit().readSet().size() && later == null) {
            return result.toNode();
        }
        var end = new Provenance.Position(why.commit().events().size(), CommitTs.ZERO);
        return result.with("next", new Rest(version, listed, later == null ? end : later).toString())
                .toNode();
    }

    /**
     * The position at which an explanation continues.
     *
     * @param version the version being explained; 0 on the first page
     * @param reads how many of its recorded reads were already returned
     * @param later the position in the list of later transactions
     */
    private record Rest(long version, int reads, Provenance.Position later) {
        private static final Pattern TEXT = Pattern.compile("(\\d{1,18})/(\\d{1,9})/(\\d{1,9})/(\\d{1,18})");

        private static Rest of(@Nullable String next) {
            if (next == null) {
                return new Rest(0, 0, Provenance.Position.START);
            }
            Matcher text = TEXT.matcher(next);
            if (!text.matches()) {
                throw Refusals.invalid("after", "not the 'next' value of an earlier explain result");
            }
            CommitTs after = new CommitTs(Long.parseLong(text.group(4)));
            return new Rest(
                    Long.parseLong(text.group(1)),
                    Integer.parseInt(text.group(2)),
                    new Provenance.Position(Integer.parseInt(text.group(3)), after));
        }

        /** Returns the form that callers pass as {@code after}. */
        @Override
        public String toString() {
            return version + "/" + reads + "/" + later.event() + "/" + later.after();
        }
    }

    /** Converts as many reads as fit in one result. */
    private static List<JsonNode> shown(MethodCall call, List<Provenance.Read> reads) {
        List<JsonNode> shown = new ArrayList<>();
        int chars = 0;
        for (int index = 0; index < reads.size() && chars < ShownValue.ANSWER_BYTES_MAX; index++) {
            JsonNode read = shown(call, reads.get(index));
            chars += JsonWriter.text(read).length();
            shown.add(read);
        }
        return shown;
    }

    private static long newest(StateView view, Key key) {
        long version = Keys.version(view, key);
        if (version == 0) {
            throw unknown(key);
        }
        return version;
    }

    private static ServiceException unknown(Key key) {
        String agent = key.agent().id();
        return new ServiceException(
                ErrorKind.NOT_FOUND,
                "agent " + agent + " has no key " + key.name() + "; call recall without a key to list its keys",
                Map.of("key", key.name()));
    }

    private static JsonNode shown(MethodCall call, Provenance.Read read) {
        Key key = read.record().key();
        DocumentBuilder shown = DocumentBuilder.empty()
                .with("key", key.name())
                .with("version", read.record().version());
        StoredEntry entry = read.entry();
        return (entry == null ? shown.with("erased", read.isErased()) : ShownValue.add(call, shown, key, entry.value()))
                .toNode();
    }

    private List<JsonNode> written(MethodCall call, Subject later) {
        CommittedTransaction commit = call.await(
                        provenance.find(call.caller(), later, ReadPoint.HERE.freshness()), false)
                .commit();
        if (commit == null) {
            return List.of();
        }
        List<JsonNode> keys = new ArrayList<>();
        for (KeyEvent event : commit.events()) {
            if (keys.size() == KEYS_OF_LATER_MAX) {
                String more = commit.events().size() - keys.size() + " keys of commit " + commit.commitTs()
                        + " are omitted; call changes with agent "
                        + event.key().agent().id() + " and since " + new ChangesTool.Place(commit.commitTs(), 0);
                keys.add(DocumentBuilder.empty().with("more", more).toNode());
                break;
            }
            keys.add(DocumentBuilder.empty()
                    .with("key", event.key().name())
                    .with("version", event.version())
                    .with("at", DocumentBuilder.time(commit.wallMillis()))
                    .toNode());
        }
        return Collections.unmodifiableList(keys);
    }
}
