package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.statehouse.node.error.ServiceException;

/** The encoding of messages in request and response bodies. */
interface MessageForm {
    /** Returns the encoding's name as used in content types. */
    String name();

    /**
     * Parses a message of the prototype's type.
     *
     * @throws ServiceException if parsing fails, with the reason and the location
     */
    Message read(Message prototype, byte[] body);

    byte[] write(Message message);
}
