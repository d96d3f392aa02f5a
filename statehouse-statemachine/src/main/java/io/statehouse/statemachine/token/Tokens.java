package io.statehouse.statemachine.token;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.codec.TokenCodec;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores access tokens, one row per token. */
public final class Tokens {
    private Tokens() {}

    public static @Nullable AccessToken find(Rows rows, String name) {
        byte[] row = rows.get(Table.TOKENS, key(name));
        return row == null ? null : TokenCodec.decode(row);
    }

    /** Returns all tokens in name order; there are at most {@link Limits#TOKENS_MAX}. */
    public static List<AccessToken> all(Rows rows) {
        return rows.all(Table.TOKENS, KeyRange.all()).stream()
                .map(row -> TokenCodec.decode(row.value()))
                .toList();
    }

    /** Stores a new token unless its name is taken or the token limit is reached. */
    public static Reply create(AccessToken token, WriteUnit unit) {
        if (find(unit, token.name()) != null) {
            return new Reply.Invalid("name", "a token of this name exists");
        }
        int tokens = all(unit).size() + 1;
        if (tokens > Limits.TOKENS_MAX) {
            return new Reply.LimitExceeded("tokensMax", Limits.TOKENS_MAX, tokens);
        }
        unit.put(Table.TOKENS, key(token.name()), TokenCodec.encode(token));
        return new Reply.TokensChanged();
    }

    /** Deletes a token, unless the command gives a secret hash and the name now belongs to a different token. */
    public static Reply revoke(RevokeToken revoke, WriteUnit unit) {
        AccessToken token = find(unit, revoke.name());
        if (token != null
                && (revoke.secretSha256().isEmpty() || revoke.secretSha256().equals(token.secretSha256()))) {
            unit.delete(Table.TOKENS, key(revoke.name()));
        }
        return new Reply.TokensChanged();
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
