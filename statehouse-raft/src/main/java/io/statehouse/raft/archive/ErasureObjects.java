package io.statehouse.raft.archive;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The receipts of finished erasures in an archive: {@code erasures/KEY/…/LAST-FIRST-COMMIT}. They hold no erased names and never
 * expire.
 *
 * <p>Erasures may finish out of order, so objects are named by rank: the first erasure to finish has rank 1. Each key has its own copy
 * of the list, so that an old key can be dropped.
 */
public final class ErasureObjects {
    private static final String PREFIX = "erasures/";
    private static final Pattern NAME =
            Pattern.compile("erasures/([0-9a-f]{16})/[0-9]{12}/([0-9]{16})-([0-9]{1,16})-([0-9]{1,18})");
    private static final int RECEIPTS_PER_OBJECT = 100;

    private final ClusterArchive archive;

    /** The archive has the first {@code count} erasures, which are those that finished up to a commit. */
    record Recorded(long count, CommitTs through) {
        static final Recorded NONE = new Recorded(0, CommitTs.ZERO);
    }

    private record Name(String keyId, long first, long last, CommitTs through) {
        static String endingAt(String keyId, long rank) {
            String digits = Mark.sortable(rank);
            return PREFIX + keyId + "/" + digits.substring(0, 12) + "/" + digits;
        }

        @Override
        public String toString() {
            return endingAt(keyId, last) + "-" + first + "-" + through;
        }
    }

    public ErasureObjects(ClusterArchive archive) {
        this.archive = archive;
    }

    /** Returns the highest rank in the archive, under any key. */
    public long count() throws IOException {
        return list(PREFIX, "").stream().mapToLong(Name::last).max().orElse(0);
    }

    /** Returns the receipts with ranks after {@code known} and up to {@code count}. */
    public List<ErasureReceipt> read(long known, long count) throws IOException {
        List<ErasureReceipt> receipts = new ArrayList<>();
        List<Name> names = known < count ? list(PREFIX, "") : List.of();
        // Objects with an unknown key are tried last, only to report that key.
        for (boolean isReadable : List.of(true, false)) {
            for (Name name : names) {
                long next = known + receipts.size() + 1;
                if (next <= count
                        && name.first() <= next
                        && next <= name.last()
                        && isReadable == (archive.keys().find(name.keyId()) != null)) {
                    receipts.addAll(archive.read(name.toString(), contents -> decode(name, contents))
                            .subList((int) (next - name.first()), (int)
                                    (Math.min(count, name.last()) - name.first() + 1)));
                }
            }
        }
        long missing = known + receipts.size() + 1;
        if (missing <= count) {
            throw new BadObjectException(
                    archive.fullName(Name.endingAt("*", missing)) + "-*",
                    "is missing: it records erasure " + missing + " of " + count + ", whose data would return");
        }
        return receipts;
    }

    /** Returns how far the objects under the current key continue a known prefix of the list. */
    Recorded find(Recorded known) throws IOException {
        String keyId = archive.keys().writer().id();
        Recorded recorded = known;
        for (Name name : list(PREFIX + keyId + "/", Name.endingAt(keyId, known.count() + 1))) {
            if (name.first() <= recorded.count() + 1 && name.last() > recorded.count()) {
                recorded = new Recorded(name.last(), name.through());
            }
        }
        return recorded;
    }

    /** Deletes the damaged objects under the current key, so that they are uploaded again. */
    void deleteDamaged() throws IOException {
        for (Name name : list(PREFIX + archive.keys().writer().id() + "/", "")) {
            try {
                var _ = archive.read(name.toString(), contents -> decode(name, contents));
            } catch (BadObjectException e) {
                if (e.kind() == BadObjectException.Kind.DAMAGED) {
                    archive.delete(name.toString());
                }
            }
        }
    }

    /** Returns the receipts for the next object. It never ends between erasures that finished at the same commit. */
    static List<ErasureReceipt> next(Erasures erasures, Recorded recorded) {
        for (int size = RECEIPTS_PER_OBJECT; ; size *= 2) {
            List<ErasureReceipt> page = erasures.finishedAfter(recorded.through(), size);
            if (page.size() < size) {
                return page;
            }
            CommitTs last = page.getLast().finished().commitTs();
            List<ErasureReceipt> whole = page.stream()
                    .filter(receipt -> last.isAfter(receipt.finished().commitTs()))
                    .toList();
            if (!whole.isEmpty()) {
                return whole;
            }
        }
    }

    Recorded append(Recorded recorded, List<ErasureReceipt> receipts, RandomGenerator random) throws IOException {
        var name = new Name(
                archive.keys().writer().id(),
                recorded.count() + 1,
                recorded.count() + receipts.size(),
                receipts.getLast().finished().commitTs());
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (ErasureReceipt receipt : receipts) {
            byte[] row = ErasureCodec.encode(receipt);
            out.writeInt(row.length);
            out.write(row);
        }
        archive.write(name.toString(), bytes.toByteArray(), random);
        return new Recorded(name.last(), name.through());
    }

    private static List<ErasureReceipt> decode(Name name, byte[] contents) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(contents));
        List<ErasureReceipt> receipts = new ArrayList<>();
        for (long rank = name.first(); rank <= name.last(); rank++) {
            receipts.add(ErasureCodec.decodeReceipt(in.readNBytes(in.readInt())));
        }
        return receipts;
    }

    /** Returns the objects in the order of their first rank. */
    private List<Name> list(String prefix, String after) throws IOException {
        List<Name> names = new ArrayList<>();
        archive.forEach(prefix, after, object -> {
            Matcher name = NAME.matcher(object.name());
            if (name.matches()) {
                names.add(new Name(
                        name.group(1),
                        Long.parseLong(name.group(3)),
                        Long.parseLong(name.group(2)),
                        new CommitTs(Long.parseLong(name.group(4)))));
            }
            return true;
        });
        names.sort(Comparator.comparingLong(Name::first));
        return names;
    }
}
