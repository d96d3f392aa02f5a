package io.statehouse.statemachine.codec;

import com.google.protobuf.Message;
import io.statehouse.proto.storage.v1.LogBatch;
import io.statehouse.proto.storage.v1.LoggedCommand;
import io.statehouse.proto.storage.v1.LoggedCondition;
import io.statehouse.proto.storage.v1.LoggedKey;
import io.statehouse.proto.storage.v1.LoggedLabel;
import io.statehouse.proto.storage.v1.LoggedOperation;
import io.statehouse.proto.storage.v1.LoggedRead;
import io.statehouse.proto.storage.v1.LoggedTransaction;
import java.util.List;

/** Rejects log entries with unknown fields, which one replica would apply and another would ignore. */
final class KnownFields {
    private KnownFields() {}

    static void require(LogBatch batch) {
        check(batch);
        check(batch.getStamp());
        for (LoggedCommand command : batch.getCommandsList()) {
            if (command.hasTransaction()) {
                check(command);
                require(command.getTransaction());
            } else {
                checkAll(command);
            }
        }
    }

    /**
     * Checks a message recursively by reflection. Too slow for transactions, which are large and make up most of the
     * log.
     */
    private static void checkAll(Message message) {
        check(message);
        for (Object value : message.getAllFields().values()) {
            if (value instanceof Message part) {
                checkAll(part);
            } else if (value instanceof List<?> parts) {
                parts.stream().filter(Message.class::isInstance).forEach(part -> checkAll((Message) part));
            }
        }
    }

    static void require(LoggedTransaction transaction) {
        check(transaction);
        check(transaction.getOrigin());
        for (LoggedLabel label : transaction.getOrigin().getLabelsList()) {
            check(label);
        }
        for (LoggedOperation operation : transaction.getOperationsList()) {
            check(operation);
            require(operation.getKey());
        }
        for (LoggedCondition condition : transaction.getConditionsList()) {
            check(condition);
            require(condition.getKey());
        }
        for (LoggedRead read : transaction.getReadSetList()) {
            check(read);
            require(read.getKey());
        }
    }

    private static void require(LoggedKey key) {
        check(key);
    }

    private static void check(Message message) {
        if (!message.getUnknownFields().isEmpty()) {
            throw LogCodec.unknown(
                    "a field of " + message.getDescriptorForType().getName());
        }
    }
}
