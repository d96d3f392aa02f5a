package io.statehouse.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteWriterTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "grüß", "\u007f\u0080", "a😀b", "half \ud83d", "\0"})
    void aTextBecomesWhatJavaMakesOfItAtAnyLength(String piece) {
        for (int times : new int[] {1, 100, 10_000}) {
            String text = piece.repeat(times);
            byte[] expected = text.getBytes(UTF_8);

            assertThat(ByteWriter.begin().putUtf8(text).toBytes()).isEqualTo(expected);
            assertThat(ByteWriter.begin().putUtf8(text).toSha256()).isEqualTo(Sha256.of(expected));
        }
    }

    @Test
    void aWriterThatBeginsWithinAnotherLeavesItAlone() {
        ByteWriter outer = ByteWriter.begin().putUtf8("out");

        assertThat(ByteWriter.begin().putUtf8("inner").toText()).isEqualTo("inner");
        assertThat(outer.putUtf8("er").toText()).isEqualTo("outer");
    }

    @Test
    void aWriterThatNeverEndedLeavesNothingToTheNext() {
        ByteWriter.begin().putUtf8("abandoned");

        assertThat(ByteWriter.begin().toBytes()).isEmpty();
    }
}
