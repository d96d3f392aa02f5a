package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@link Json#of} and {@link Json#as} with records. */
class JsonBindingTest {
    private record Line(String item, int pieces, BigDecimal price) {}

    private record Order(
            UUID id,
            Instant placed,
            DayOfWeek day,
            List<Line> lines,
            Map<String, LocalDate> due,
            Optional<String> note,
            @Nullable String coupon,
            Json extra) {}

    private static final Order ORDER = new Order(
            new UUID(0, 7),
            Instant.parse("2026-01-02T03:04:05.000000006Z"),
            DayOfWeek.FRIDAY,
            List.of(new Line("<é\ud800>", 2, new BigDecimal("0.10"))),
            Map.of("a", LocalDate.of(2026, 2, 3)),
            Optional.empty(),
            null,
            Json.parse("[1.50]"));

    @Test
    void recordIsWrittenInComponentOrderAndReadBack() {
        Json json = Json.of(ORDER);

        assertThat(json.text())
                .isEqualTo(
                        "{\"id\":\"00000000-0000-0000-0000-000000000007\",\"placed\":\"2026-01-02T03:04:05.000000006Z\","
                                + "\"day\":\"FRIDAY\",\"lines\":[{\"item\":\"<é\\ud800>\",\"pieces\":2,\"price\":0.10}],\"due\":{\"a\":\"2026-02-03\"},"
                                + "\"note\":null,\"coupon\":null,\"extra\":[1.50]}");
        assertThat(json.as(Order.class)).isEqualTo(ORDER);
        assertThat(Json.of(List.of(ORDER)).asListOf(Order.class)).containsExactly(ORDER);
    }

    static Stream<Object> times() {
        ZonedDateTime time = ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]");
        return Stream.of(
                time,
                time.toInstant(),
                time.toOffsetDateTime(),
                time.toLocalDateTime(),
                time.toLocalDate(),
                time.toLocalTime(),
                time.toOffsetDateTime().toOffsetTime(),
                time.getZone(),
                time.getOffset(),
                Year.from(time),
                YearMonth.from(time),
                MonthDay.from(time),
                time.getMonth(),
                Duration.ofMillis(1_500),
                Period.ofDays(3));
    }

    @ParameterizedTest
    @MethodSource("times")
    void timeValueIsItsIsoText(Object time) {
        assertThat(Json.of(time).stringValue()).isEqualTo(time.toString());
        assertThat(Json.of(time).as(time.getClass())).isEqualTo(time);
    }

    @Test
    void untypedNumbersKeepTheirDigits() {
        record Bag(Map<String, Object> values) {}

        assertThat(Json.parse("{\"values\":{\"n\":9007199254740993,\"x\":0.10},\"added\":1}")
                        .as(Bag.class)
                        .values())
                .isEqualTo(Map.of("n", 9007199254740993L, "x", new BigDecimal("0.10")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"day\":\"SOMEDAY\"} | $.day",
                "{\"placed\":\"yesterday\"} | $.placed",
                "{\"lines\":[{\"pieces\":1.5}]} | $.lines[0].pieces",
                "{\"lines\":{}} | $.lines",
                "{\"lines\":[{\"pieces\":\"two\"}]} | $.lines[0].pieces",
                "null | JSON null"
            })
    void valueThatDoesNotFitIsReportedWithItsPath(String json, String path) {
        assertThatThrownBy(() -> Json.parse(json).as(Order.class))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(path);
    }

    @Test
    void absentOptionalComponentIsEmpty() {
        record Seat(int row, Optional<String> meal) {}
        record Trip(Optional<Seat> seat, Optional<Seat> spare) {}

        assertThat(Json.parse("[{\"seat\":{\"row\":3}}]").asListOf(Trip.class))
                .containsExactly(new Trip(Optional.of(new Seat(3, Optional.empty())), Optional.empty()));
        for (String row : List.of("1.5", "\"two\"", "[]")) {
            assertThatThrownBy(() ->
                            Json.parse("[{},{\"seat\":{\"row\":" + row + "}}]").asListOf(Trip.class))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageEndingWith(" $[1].seat.row");
        }
    }

    @Test
    void componentWithoutAJsonFormIsRejected() {
        record Ratio(double value) {}
        record Worker(Thread thread) {}

        assertThatThrownBy(() -> Json.of(new Ratio(Double.NaN))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Json.of(new Worker(Thread.currentThread())))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
