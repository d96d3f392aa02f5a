/** Administration: backups, membership, namespaces, tokens and verification. */
@NullMarked
package io.statehouse.node.admin;

import org.jspecify.annotations.NullMarked;
