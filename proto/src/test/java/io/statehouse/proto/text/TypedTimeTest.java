package io.statehouse.proto.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedTimeTest {
    private static final Instant NOW = Instant.parse("2026-12-26T12:00:00Z");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "now|2026-12-26T12:00:00Z|false",
                "1h ago|2026-12-26T11:00:00Z|false",
                "2 days 30 minutes ago|2026-12-24T11:30:00Z|false",
                "2026-12-26 7:38|2026-12-26T07:38:00Z|true",
                "2026-12-26 07:38:05,250|2026-12-26T07:38:05.250Z|true",
                "2026-12-26 07:38:05 UTC|2026-12-26T07:38:05Z|false",
                "2026-12-26 07:38:05 +0000 UTC|2026-12-26T07:38:05Z|false",
                "2026-12-26 07:38:05.123456+01|2026-12-26T06:38:05.123456Z|false",
                "2026-12-26t07:38z|2026-12-26T07:38:00Z|false"
            })
    void parses(String text, Instant time, boolean lacksZone) {
        assertThat(TypedTime.parse(text, NOW)).isEqualTo(time);
        assertThat(TypedTime.lacksZone(text)).isEqualTo(lacksZone);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"5 ago", "2026-12-26 25:00", "2026-12-26 7:38 CST", "2026-12-26 7:38 +0100 UTC", "12/11/2026"})
    void rejects(String text) {
        assertThatThrownBy(() -> TypedTime.parse(text, NOW)).isInstanceOf(DateTimeException.class);
    }
}
