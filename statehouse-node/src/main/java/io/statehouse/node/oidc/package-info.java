/** Verification of the JWTs of an OpenID Connect provider. */
@NullMarked
package io.statehouse.node.oidc;

import org.jspecify.annotations.NullMarked;
