package io.statehouse.statemachine.storage;

/** A key and its value in a table. The arrays are not copied and must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // never compared; it only carries the arrays to a codec
public record Row(byte[] key, byte[] value) {}
