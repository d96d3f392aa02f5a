package io.statehouse.statemachine.view;

/** Thrown if a {@link DraftView} cannot tell what the state would be. The operations must be committed first. */
public final class DraftException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DraftException(String message) {
        super(message, null, false, false);
    }
}
