/** Sign-in through an OpenID Connect provider, and verification of its JWTs. */
@NullMarked
package io.statehouse.node.oidc;

import org.jspecify.annotations.NullMarked;
