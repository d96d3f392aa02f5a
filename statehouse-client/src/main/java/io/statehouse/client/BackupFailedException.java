package io.statehouse.client;

import java.io.IOException;

/**
 * Thrown when a backup is invalid, does not fit on the disk, or targets an unusable directory. No partial backup is
 * left behind.
 */
public final class BackupFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    BackupFailedException(String message) {
        super(message);
    }
}
