package io.statehouse.node.agent.compound;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.json.JsonNode;
import java.util.List;

/**
 * Method calls and transactions on the main timeline that are decided in order, and share one commit as far as possible.
 *
 * @param namespace the namespace of the method calls
 * @param hash distinguishes a retry from another request with the same id
 */
public record CompoundRequest(String namespace, TxnId txnId, String hash, List<Item> items) {
    /** The method name under which transports receive it. */
    public static final String METHOD = "compound";

    public static final int ITEMS_MAX = 64;

    public CompoundRequest {
        items = List.copyOf(items);
        if (items.isEmpty()) {
            throw Refusals.invalid("items", "empty");
        }
    }

    /** Returns an error that fails the whole request, with the position of the item that caused it. */
    public static ServiceException inItem(int index, ServiceException error) {
        return new ServiceException(error.kind(), "items[" + index + "]: " + error.text(), error.details());
    }

    /** One part of the request. */
    public sealed interface Item {}

    /** A call of an agent method. */
    public record Invocation(String method, JsonNode params) implements Item {}

    /** A transaction of the caller, whose id is ignored. */
    public record Transaction(CommitTransaction transaction) implements Item {}
}
