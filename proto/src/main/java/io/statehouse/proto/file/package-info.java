/** Helpers for creating and naming files that hold data or secrets. */
package io.statehouse.proto.file;
