package io.statehouse.proto.file;

/** The file names of a backup, shared by everything that writes or restores one. */
public final class BackupNames {
    /** The suffix of a backup directory's name until the backup is complete. */
    public static final String PARTIAL = ".partial";

    /** The backup's metadata file. */
    public static final String ABOUT = "BACKUP";

    /** The list of all other files and their checksums, in the format of {@code sha256sum}. It is written last. */
    public static final String SUMS = "SHA256SUMS";

    private BackupNames() {}
}
