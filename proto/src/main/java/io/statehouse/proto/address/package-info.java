/** Node addresses, as used by members, clients and their configurations. */
@NullMarked
package io.statehouse.proto.address;

import org.jspecify.annotations.NullMarked;
