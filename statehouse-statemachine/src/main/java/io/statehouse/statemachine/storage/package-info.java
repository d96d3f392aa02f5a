/** Tables, atomic write units and the RocksDB implementation. */
@NullMarked
package io.statehouse.statemachine.storage;

import org.jspecify.annotations.NullMarked;
