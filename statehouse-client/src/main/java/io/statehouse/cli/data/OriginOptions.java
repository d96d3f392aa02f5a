package io.statehouse.cli.data;

import io.statehouse.cli.input.OptionValues;
import io.statehouse.client.Origin;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that record the origin of a write: actor, trace id and labels. */
public final class OriginOptions {
    @Option(
            names = "--label",
            paramLabel = "NAME=VALUE",
            description = "Record a label with the event; may be given several times.")
    List<String> labels = new ArrayList<>();

    @Option(names = "--actor", paramLabel = "NAME", description = "Record an actor with the event.")
    String actor = "";

    @Option(names = "--trace-id", paramLabel = "ID", description = "Record a trace id with the event.")
    String traceId = "";

    public Origin origin() {
        return new Origin(actor, traceId, OptionValues.labels(labels));
    }
}
