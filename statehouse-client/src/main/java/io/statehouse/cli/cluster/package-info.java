/** Commands that administer a cluster: members, backups, tokens, quotas and retention. */
@NullMarked
package io.statehouse.cli.cluster;

import org.jspecify.annotations.NullMarked;
