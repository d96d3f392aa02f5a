package io.statehouse.node.reserved;

import io.statehouse.node.json.JsonGuard;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes changes to the stored pieces of large tool results.
 *
 * <p>Clients write the pieces themselves with plain commits, so a writer must be able to create them. The agent's id is not
 * reserved, so keys with other names are left alone.
 */
public final class ToolResultPieces {
    private static final String AGENT = ReservedKeys.TOOL_RESULTS;
    private static final Pattern NAME = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}/\\d+");

    /** The clients keep a piece for 31 days, and the ledger keeps its record for 30. */
    private static final long KEPT_MILLIS_MIN = Duration.ofDays(30).toMillis();

    /** The length of every piece but the last, where a client stores several. */
    private static final int CONTINUED_CHARACTERS = 250_000;

    private static final long NAMES_BYTES_MAX = 1 << 20;

    private ToolResultPieces() {}

    /** Returns whether the operation is on the agent that holds the pieces. Reads nothing. */
    public static boolean mayChange(KeyOperation operation) {
        return operation.key().agent().id().equals(AGENT);
    }

    /**
     * Returns whether the operation would change or remove an existing piece.
     *
     * @param keysMax how many keys a delete by prefix may delete; apply rejects one that matches more
     */
    public static boolean changes(StateView view, KeyOperation operation, int keysMax) {
        if (operation instanceof KeyOperation.DeletePrefix delete) {
            return includesPiece(view, delete, keysMax);
        }
        StoredEntry piece = NAME.matcher(operation.key().name()).matches() ? view.find(operation.key()) : null;
        return piece != null && piece.value() != null && !isRetry(operation, piece);
    }

    /** Returns whether the operation stores an expiring piece of a new result, and so cannot alter a result that is complete. */
    public static boolean isUpload(StateView view, KeyOperation operation) {
        Key key = operation.key();
        if (!(operation instanceof KeyOperation.Put put
                && put.lifetime() instanceof Lifetime.Lasting
                && NAME.matcher(key.name()).matches())) {
            return false;
        }
        StoredEntry stored = view.find(key);
        if (stored != null && stored.value() != null) {
            return isRetry(put, stored);
        }
        String result = key.name().substring(0, key.name().indexOf('/') + 1);
        var last = new PageRequest(result, null, 1, Long.MAX_VALUE, PageRequest.Order.LAST_NAME);
        return view.scan(key.agent(), last).items().stream()
                .allMatch(piece -> piece.name().compareTo(key.name()) < 0
                        && isContinued(piece.entry().value()));
    }

    private static boolean isContinued(@Nullable JsonBytes piece) {
        return piece != null
                && !piece.isInParts()
                && JsonGuard.stored(piece) instanceof JsonString text
                && text.value().codePoints().count() == CONTINUED_CHARACTERS;
    }

    private static boolean includesPiece(StateView view, KeyOperation.DeletePrefix delete, int keysMax) {
        String after = null;
        int seen = 0;
        do {
            ListPage<String> page =
                    view.keys(delete.agent(), new PageRequest(delete.prefix(), after, keysMax, NAMES_BYTES_MAX));
            if (page.items().stream().anyMatch(NAME.asMatchPredicate())) {
                return true;
            }
            seen += page.items().size();
            after = page.next();
        } while (after != null && seen <= keysMax);
        return false;
    }

    /** A retry puts the same value again, for at least as long as the record lasts. */
    private static boolean isRetry(KeyOperation operation, StoredEntry piece) {
        if (!(operation instanceof KeyOperation.Put put) || !Objects.equals(put.value(), piece.value())) {
            return false;
        }
        return switch (put.lifetime()) {
            case Lifetime.Unbounded unbounded -> true;
            case Lifetime.Lasting lasting -> lasting.millis() >= KEPT_MILLIS_MIN;
            case Lifetime.Until until -> piece.expiresMillis() != 0 && until.wallMillis() >= piece.expiresMillis();
        };
    }
}
