/** Opens the object store of an archive. Only this package uses the AWS SDK, and loads it only for a bucket. */
@NullMarked
package io.statehouse.node.archive;

import org.jspecify.annotations.NullMarked;
