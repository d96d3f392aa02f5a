package io.statehouse.memory;

/**
 * Thrown when another request has concurrently changed or deleted a conversation, or when concurrent requests cannot be
 * told apart. Nothing from the rejected request is kept. Retry it to continue from the conversation's current state.
 */
public final class ConversationTakenOverException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The ID of the affected conversation. */
    private final String conversationId;

    private ConversationTakenOverException(String conversationId, String message) {
        super(message);
        this.conversationId = conversationId;
    }

    static ConversationTakenOverException by(String conversationId, boolean isDeleted) {
        String quoted = "conversation '" + conversationId + "'";
        return new ConversationTakenOverException(
                conversationId,
                isDeleted
                        ? quoted + " was deleted while this request was in flight, so the request was discarded;"
                                + " retry it to start a new conversation"
                        : quoted + " was changed by another request after this one read it, so this one was discarded;"
                                + " retry it to continue from the current state");
    }

    static ConversationTakenOverException unclear(String conversationId) {
        return new ConversationTakenOverException(
                conversationId,
                "concurrent requests in this process use conversation '" + conversationId
                        + "' and cannot be told apart, so they were discarded; retry them one at a time, or give each its"
                        + " own String instance of the conversation ID");
    }

    /** {@return the ID of the affected conversation} */
    public String conversationId() {
        return conversationId;
    }
}
