/** Node addresses, as used by members, clients and their configurations. */
package io.statehouse.proto.address;
