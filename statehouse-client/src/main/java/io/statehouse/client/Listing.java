package io.statehouse.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A paginated result whose pages all come from one consistent snapshot.
 *
 * <p>The first page is already loaded. Later pages are fetched during iteration, which may therefore block and throw
 * {@link StatehouseException}. Every iterator starts at the first page and reads the same snapshot.
 *
 * @param <T> the type of the items
 */
public final class Listing<T> implements Iterable<T> {
    private final Page<T> first;
    private final Function<Page<T>, Page<T>> nextPage;

    Listing(Page<T> first, Function<Page<T>, Page<T>> nextPage) {
        this.first = first;
        this.nextPage = nextPage;
    }

    /** {@return the {@code commit_ts} of the snapshot, which includes all commits up to it and none after it} */
    public long readTs() {
        return first.readTs();
    }

    @Override
    public Iterator<T> iterator() {
        return new PagedIterator();
    }

    /** {@return a sequential stream of the items} */
    public Stream<T> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    /**
     * Fetches all pages into memory. Use this only for listings that are known to be small.
     *
     * @return an immutable list of the items
     */
    public List<T> toList() {
        List<T> all = new ArrayList<>();
        forEach(all::add);
        return List.copyOf(all);
    }

    private final class PagedIterator implements Iterator<T> {
        private @Nullable Page<T> page = first;
        private Iterator<T> items = first.items().iterator();

        @Override
        public boolean hasNext() {
            // A page may be empty and yet not the last one.
            while (!items.hasNext() && page != null) {
                page = page.hasNext() ? nextPage.apply(page) : null;
                items = page == null ? items : page.items().iterator();
            }
            return items.hasNext();
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the listing has ended");
            }
            return items.next();
        }
    }
}
