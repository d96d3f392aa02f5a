package io.statehouse.node.archive;

import io.statehouse.node.config.ArchiveLocation;
import io.statehouse.node.config.ConfigException;
import io.statehouse.node.config.NodeArchive;
import io.statehouse.raft.archive.ArchiveOptions;
import io.statehouse.raft.archive.DirectoryStore;
import io.statehouse.raft.archive.ObjectStore;

/** Creates the store for an archive's location, without contacting it. */
public final class ArchiveStores {
    private static final String SDK_CLASS = "software/amazon/awssdk/services/s3/S3Client.class";

    private ArchiveStores() {}

    /** Returns the options for a member, whose log takes ownership of the store. */
    public static ArchiveOptions options(NodeArchive archive) {
        return new ArchiveOptions(
                open(archive.access().location()),
                archive.access().keys(),
                archive.interval(),
                archive.baseInterval(),
                archive.keep());
    }

    /**
     * Returns a store that the caller must close.
     *
     * @throws ConfigException for a bucket, if the node is embedded in a program that lacks the AWS SDK
     */
    public static ObjectStore open(ArchiveLocation location) {
        return switch (location) {
            case ArchiveLocation.Directory directory -> new DirectoryStore(directory.path());
            case ArchiveLocation.Bucket bucket -> {
                if (ArchiveStores.class.getClassLoader().getResource(SDK_CLASS) == null) {
                    throw new ConfigException(
                            bucket.url() + " requires the AWS SDK, which is not on the class path; add"
                                    + " s3 and url-connection-client from software.amazon.awssdk, or archive to a directory");
                }
                yield S3Store.open(bucket);
            }
        };
    }
}
