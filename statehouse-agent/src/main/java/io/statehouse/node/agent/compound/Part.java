package io.statehouse.node.agent.compound;

import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.view.StateView;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The decision of one item of a compound request, and its response once the item is committed. */
final class Part<T> {
    private final Decisions.Decision<T> decision;
    private final @Nullable String method;
    private final @Nullable String session;
    private volatile @Nullable Supplier<T> response;

    /**
     * @param method null for a transaction of the caller
     * @param session the session with which the item's own commit would be labeled, if any
     */
    Part(Decisions.Decision<T> decision, @Nullable String method, @Nullable String session) {
        this.decision = decision;
        this.method = method;
        this.session = session;
    }

    @Nullable
    String method() {
        return method;
    }

    @Nullable
    String session() {
        return session;
    }

    Decisions.Step<T> decide(StateView view) {
        return decision.decide().apply(view);
    }

    void committed(Decisions.Done done) {
        response = () -> decision.answer().apply(done);
    }

    /** Notes that an earlier attempt of the request has committed the item. The view is valid only during this call. */
    void recalled(Decisions.Done done, StateView present) {
        try {
            T repeated = decision.repeated().apply(done, present);
            response = () -> repeated;
        } catch (ServiceException refusal) {
            response = () -> {
                throw refusal;
            };
        }
    }

    boolean isCommitted() {
        return response != null;
    }

    T response() {
        return Objects.requireNonNull(response).get();
    }
}
