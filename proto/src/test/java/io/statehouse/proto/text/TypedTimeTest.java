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
                "2026-12-26t07:38z|2026-12-26T07:38:00Z|false",
                "2026-12-26 07:38 CET|2026-12-26T06:38:00Z|false",
                "2026-07-26 07:38:05 pdt|2026-07-26T14:38:05Z|false",
                "2026-07-26 07:38 europe/berlin|2026-07-26T05:38:00Z|false",
                "2026-12-26 07:38 America/Argentina/Buenos_Aires|2026-12-26T10:38:00Z|false",
                "2026-12-26 Asia/Kolkata|2026-12-25T18:30:00Z|false",
                "2026-12-26 07:38 Zulu|2026-12-26T07:38:00Z|false",
                "2026-10-25T02:30+01:00[Europe/Berlin]|2026-10-25T01:30:00Z|false",
                "2026-12-26 07:38:05 -0600 CST|2026-12-26T13:38:05Z|false",
                "2026-12-26 07:38 UTC+2|2026-12-26T05:38:00Z|false",
                "2026-12-26 07:38 GMT+5:30|2026-12-26T02:08:00Z|false",
                "Sun Dec  6 07:38:05 EST 2026|2026-12-06T12:38:05Z|false",
                "Sun Dec  6 07:38:05 2026|2026-12-06T07:38:05Z|true",
                "Sat, 26 Dec 2026 07:38:05 +0100|2026-12-26T06:38:05Z|false",
                "@1798270685.25|2026-12-26T07:38:05.250Z|false"
            })
    void parses(String text, Instant time, boolean lacksZone) {
        assertThat(TypedTime.parse(text, NOW)).isEqualTo(time);
        assertThat(TypedTime.lacksZone(text)).isEqualTo(lacksZone);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1798270685", " @1798270685", "1798270685000", "1798270685000000", "1798270685000000000"})
    void digitsDetermineTheUnitOfUnixTime(String text) {
        assertThat(TypedTime.epoch(text)).contains(Instant.parse("2026-12-26T07:38:05Z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1041", "20261226", "202612260738", "20261226073805", "-1798270685"})
    void otherNumbersAreNotUnixTime(String text) {
        assertThat(TypedTime.epoch(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "2026-12-26 07:38 IST,several time zones",
        "2026-10-25 02:30 Europe/Berlin,occurs twice",
        "2026-03-29 02:30 Europe/Berlin,does not exist"
    })
    void timeWithoutOneMeaningAsksForAnOffset(String text, String problem) {
        assertThatThrownBy(() -> TypedTime.parse(text, NOW))
                .isInstanceOf(AmbiguousTimeException.class)
                .hasMessageContainingAll(problem, "offset");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "5 ago",
                "2026-12-26 25:00",
                "2026-12-26 7:38 CST",
                "2026-12-26 7:38 +0100 UTC",
                "12/11/2026",
                "2026-12-26 7:38 PM",
                "2026-12-26 7:38 Mars/Olympus",
                "2026-12-26 7:38 +0200 CET",
                "1798270685"
            })
    void rejects(String text) {
        assertThatThrownBy(() -> TypedTime.parse(text, NOW)).isInstanceOf(DateTimeException.class);
    }
}
