package io.statehouse.cluster.fault;

import io.statehouse.cluster.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A dedicated disk for one node: an ext4 file system in a file, which can lose power or fill up.
 *
 * <p>Power loss uses ext4's emergency shutdown without a journal flush, so only fsynced data survives the next mount.
 * Needs root, {@code mount}, {@code mkfs.ext4} and {@code perl}.
 */
public final class LoopDisk implements AutoCloseable {
    /** EXT4_IOC_SHUTDOWN from linux/fs.h, and its flag that skips the journal flush. */
    private static final String SHUTDOWN = "0x8004587d";

    private static final String NO_LOG_FLUSH = "2";
    /** Reserves no blocks for root. */
    private static final String NO_RESERVE = "0";

    private static final String FILLER = "filler";
    private static final int BLOCK_BYTES = 4 << 10;
    private static final long MARGIN_BYTES = 4 << 20;

    private final Path image;
    private final Path directory;

    private LoopDisk(Path image, Path directory) {
        this.image = image;
        this.directory = directory;
    }

    /** Returns the reason that a disk cannot be created here, or an empty string. */
    public static String obstacle() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return "loop mounts need root";
        }
        for (String command : new String[] {"mount", "umount", "mkfs.ext4", "perl", "fallocate"}) {
            if (!Shell.succeeds("sh", "-c", "command -v " + command)) {
                return "the command " + command + " is missing";
            }
        }
        return "";
    }

    /** Creates a disk of the given size and mounts it under a directory. */
    public static LoopDisk make(Path parent, String name, int megabytes) {
        Path image = parent.resolve(name + ".img");
        Path directory = Shell.directory(parent.resolve(name));
        Shell.run("fallocate", "-l", megabytes + "MiB", image.toString());
        Shell.run("mkfs.ext4", "-q", "-F", "-m", NO_RESERVE, image.toString());
        var disk = new LoopDisk(image, directory);
        disk.mount();
        return disk;
    }

    public Path directory() {
        return directory;
    }

    /**
     * Cuts the power, after which every access fails. Kill the processes that use the disk, then call {@link #powerOn}.
     */
    public void cutPower() {
        String shutdown = "open(my $disk, '<', $ARGV[0]) or die $!; my $flags = pack('L', " + NO_LOG_FLUSH + "); "
                + "ioctl($disk, " + SHUTDOWN + ", $flags) or die $!";
        Shell.run("perl", "-e", shutdown, directory.toString());
    }

    /** Remounts the disk as a reboot would. No process may have a file open on it. */
    public void powerOn() {
        Shell.run("umount", directory.toString());
        // A mount namespace that was created meanwhile keeps the dead file system, until its mount point is removed.
        Shell.delete(directory);
        Shell.directory(directory);
        mount();
    }

    /** Fills the disk until at most this much space is left. With 0, fills it until a write fails. */
    public void fillUpTo(long bytesLeft) {
        Path filler = directory.resolve(FILLER);
        long most = directory.toFile().getUsableSpace() - bytesLeft - MARGIN_BYTES;
        if (most > 0) {
            Shell.run("fallocate", "-l", String.valueOf(most), filler.toString());
        }
        // File system overhead and concurrent writes are unknown in advance, so finish block by block.
        byte[] block = new byte[BLOCK_BYTES];
        try (var rest = Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (directory.toFile().getUsableSpace() > bytesLeft) {
                rest.write(block);
            }
        } catch (IOException e) {
            if (directory.toFile().getUsableSpace() > bytesLeft + MARGIN_BYTES) {
                throw new UncheckedIOException("the disk is not full and takes nothing", e);
            }
        }
    }

    /** Releases the space that {@link #fillUpTo} took. */
    public void freeSpace() {
        Shell.delete(directory.resolve(FILLER));
    }

    @Override
    public void close() {
        Shell.succeeds("umount", "-l", directory.toString());
        Shell.delete(image);
    }

    private void mount() {
        Shell.run("mount", "-o", "loop", image.toString(), directory.toString());
    }
}
