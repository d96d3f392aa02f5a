package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.statehouse.node.error.ServiceException;

/** How messages are encoded in the bodies of requests and responses. */
interface MessageForm {
    /** As content types call it. */
    String name();

    /**
     * Reads a message of the type of the prototype.
     *
     * @throws ServiceException that says what cannot be read, and where
     */
    Message read(Message prototype, byte[] body);

    byte[] write(Message message);
}
