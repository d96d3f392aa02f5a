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
                        ? quoted + " was deleted while this request was under way, and nothing of the request is kept;"
                                + " send it again to begin anew"
                        : "another request has gone on with " + quoted
                                + " since this one read it, and nothing of this one"
                                + " is kept; send it again to go on from there");
    }

    static ConversationTakenOverException unclear(String conversationId) {
        return new ConversationTakenOverException(
                conversationId,
                "several requests of this process go on with conversation '" + conversationId
                        + "', and it is unclear which of them this is; nothing of them is kept. Send them again one after"
                        + " the other, or give each a String of its own as the id of the conversation");
    }

    /** {@return the ID of the affected conversation} */
    public String conversationId() {
        return conversationId;
    }
}
