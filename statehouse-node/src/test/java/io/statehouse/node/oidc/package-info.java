/** A mock OpenID Connect provider, and tests of token verification. */
@NullMarked
package io.statehouse.node.oidc;

import org.jspecify.annotations.NullMarked;
