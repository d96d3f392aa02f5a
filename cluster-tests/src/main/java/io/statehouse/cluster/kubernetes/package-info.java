/** The client that runs in a pod during the Kubernetes scenarios. */
@NullMarked
package io.statehouse.cluster.kubernetes;

import org.jspecify.annotations.NullMarked;
