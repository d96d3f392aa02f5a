package io.statehouse.cli.notify;

import io.statehouse.client.Event;
import io.statehouse.client.Operation;
import io.statehouse.client.ReplayQuery;
import java.util.List;
import java.util.Optional;

/** Derives notifications from the commits of one system agent. */
interface EventSource {
    /** Returns the name under which this source's position is stored. */
    String name();

    /** Selects the commits to examine. */
    ReplayQuery query();

    /** Returns the notification for one operation of such a commit, if it calls for one. */
    Optional<Notification> derive(Event commit, Operation operation);

    /** Returns the notifications that were pending at a commit, for a notifier that has no usable position. */
    List<Notification> backlog(long commitTs);
}
