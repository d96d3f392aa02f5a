package io.statehouse.cluster.bench.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** What is sent to other systems and read of their answers, byte by byte. */
class AnswersTest {
    /** The bytes are those that {@code protoc --encode} makes of the same fields with etcd's rpc.proto. */
    @Test
    void aMessageOfEtcdHasItsFieldsByNumber() {
        var put = EtcdMessage.of(1, "foo", 2, "bar");
        var operation = EtcdMessage.of(2, put);

        assertThat(HexFormat.of().formatHex(put.toByteArray())).isEqualTo("0a03666f6f1203626172");
        assertThat(HexFormat.of().formatHex(operation.toByteArray())).isEqualTo("120a0a03666f6f1203626172");
        assertThat(EtcdMessage.messages(operation, 2)).containsExactly(put);
        assertThat(EtcdMessage.number(EtcdMessage.of(3, 300L), 3)).isEqualTo(300);
        assertThat(EtcdMessage.number(put, 3)).isZero();
    }

    @Test
    void aRepeatedFieldOfEtcdKeepsItsOrder() {
        var transaction = EtcdMessage.of(2, "a", 2, "b", 3, "c");

        assertThat(HexFormat.of().formatHex(transaction.toByteArray())).isEqualTo("1201611201621a0163");
        assertThat(EtcdMessage.count(transaction, 2)).isEqualTo(2);
    }

    @Test
    void everyValueHasTheSizeThatIsTold() {
        for (int i = 0; i < Dataset.VALUES; i++) {
            assertThat(Dataset.value(i)).hasSize(Dataset.VALUE_BYTES);
        }
    }
}
