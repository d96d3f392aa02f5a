/** Authentication, authorization, audit logging and the API's TLS configuration. */
@NullMarked
package io.statehouse.node.security;

import org.jspecify.annotations.NullMarked;
