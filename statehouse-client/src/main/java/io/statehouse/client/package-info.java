/**
 * The Java client for Statehouse. It finds the leader, retries writes without applying them twice, and reports unknown
 * outcomes explicitly. Start with {@link io.statehouse.client.StatehouseClient}.
 */
@NullMarked
package io.statehouse.client;

import org.jspecify.annotations.NullMarked;
