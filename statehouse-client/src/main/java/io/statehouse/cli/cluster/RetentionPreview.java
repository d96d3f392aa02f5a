package io.statehouse.cli.cluster;

import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.IdleExpiryPreview;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import org.jspecify.annotations.Nullable;

/**
 * A policy of a namespace, with what its idle time would delete now.
 *
 * @param expired null if the policy has no idle time
 */
record RetentionPreview(
        String namespace, RetentionPolicy policy, @Nullable IdleExpiryPreview expired) {
    static RetentionPreview of(StatehouseClient client, String namespace, RetentionPolicy policy) {
        return new RetentionPreview(
                namespace,
                policy,
                policy.idle().isZero() ? null : client.history().previewIdleExpiry(namespace, policy.idle()));
    }

    String text() {
        String keeps = "Namespace " + namespace + " would keep " + RetentionCommand.words(policy);
        return expired == null
                ? keeps
                : keeps + ". That deletes " + (expired.partial() ? "at least " : "")
                        + Plural.of(expired.conversations(), "conversation") + " now";
    }

    JsonLine json() {
        JsonLine line = new JsonLine()
                .text("namespace", namespace)
                .number("max_age_ms", policy.maxAge().toMillis())
                .number("max_commits", policy.maxCommits())
                .number("keep_versions", policy.keepVersions());
        return expired == null
                ? line
                : line.number("idle_ms", policy.idle().toMillis())
                        .number("conversations", expired.conversations())
                        .truth("partial", expired.partial());
    }
}
