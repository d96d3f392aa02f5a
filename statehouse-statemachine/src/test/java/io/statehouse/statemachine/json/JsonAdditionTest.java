package io.statehouse.statemachine.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonAdditionTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, 0",
        "-0, 0, 0",
        "7, -9, -2",
        "1e2, 1, 101",
        "1, 0.50, 1.50",
        "999999999999999999, 999999999999999999, 1999999999999999998",
        "9223372036854775807, 1, 9223372036854775808"
    })
    void sumsAreExactWithinAndBeyondALong(String number, String amount, String sum) throws JsonPatchException {
        assertThat(JsonAddition.add(new JsonNumber(number), new JsonNumber(amount), 40))
                .isEqualTo(new JsonNumber(sum));
    }

    @Test
    void aSumWithADigitTooManyIsRefused() {
        assertThatThrownBy(() -> JsonAddition.add(new JsonNumber("999"), new JsonNumber("1"), 3))
                .hasMessageContaining("more than 3 digits");
    }
}
