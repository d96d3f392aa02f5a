package io.statehouse.node.connect;

/** The cause of a status that refuses an oversized request, which tells it apart from overload. */
final class RequestTooLarge extends Exception {
    private static final long serialVersionUID = 1L;

    RequestTooLarge() {
        super(null, null, false, false);
    }
}
