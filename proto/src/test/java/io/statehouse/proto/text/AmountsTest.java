package io.statehouse.proto.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AmountsTest {
    @ParameterizedTest
    @CsvSource({
        "67108864, 67108864",
        "67_108_864, 67108864",
        "64MiB, 67108864",
        "64mib, 67108864",
        "64 MB, 67108864",
        "64m, 67108864",
        "64Mi, 67108864",
        "1.5k, 1536",
        "2GiB, 2147483648",
        "1.1GB, 1181116006",
        "7 bytes, 7",
        "0, 0"
    })
    void aSizeIsReadAsPeopleWriteIt(String text, long bytes) {
        assertThat(Amounts.bytes(text)).hasValue(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MiB", "-1", "64 miles", "1,00,0", "0.3b", "99999999999TiB", "1e9", "5s"})
    void whatIsNoSizeIsNone(String text) {
        assertThat(Amounts.bytes(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "5, PT5S",
        "5s, PT5S",
        "5 s, PT5S",
        "5S, PT5S",
        "5sec, PT5S",
        "5 seconds, PT5S",
        "5000ms, PT5S",
        "5_000 ms, PT5S",
        "0.5m, PT30S",
        ".5s, PT0.5S",
        "1.5ms, PT0.0015S",
        "2min, PT2M",
        "12h, PT12H",
        "30 days, PT720H",
        "1w, PT168H",
        "6mo, P180D",
        "6 Months, P180D",
        "1y, P365D",
        "1h30m, PT90M",
        "1H30M, PT90M",
        "1 day 12 hours, PT36H",
        "500MS, PT0.5S"
    })
    void aTimeIsReadAsPeopleWriteIt(String text, Duration duration) {
        assertThat(Amounts.duration(text, "s")).contains(duration);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "s", "-5s", "5 parsecs", "30m1h", "1h30", "1 30m", "5MiB", "99999999999999999999d", "5"})
    void whatIsNoTimeIsNone(String text) {
        assertThat(Amounts.duration(text, "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "6M|6mo for months or 6m for minutes",
                "1y 6 M|1y 6 mo for months or 1y 6 m for minutes",
                "2,5s|2.5s or 25s"
            })
    void ambiguousDurationIsRejectedWithBothReadings(String text, String readings) {
        assertThatThrownBy(() -> Amounts.duration(text, "s"))
                .hasMessage("'" + text + "' is ambiguous: write " + readings);
    }

    @Test
    void singleCommaIsAmbiguous() {
        assertThatThrownBy(() -> Amounts.money("$25,00")).hasMessageEndingWith("write 25.00 or 2500");
        assertThatThrownBy(() -> Amounts.count("1,000")).hasMessageEndingWith("write 1.000 or 1000");
        assertThatThrownBy(() -> Amounts.bytes("1,5GB")).hasMessageEndingWith("write 1.5GB or 15GB");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"$25|25", "25.50 USD|25.5", "0.25$|0.25", "$1,250.75|1250.75", "$1.5k|1500"})
    void money(String text, BigDecimal amount) {
        assertThat(Amounts.money(text).orElseThrow()).isEqualByComparingTo(amount);
    }

    @Test
    void counts() {
        assertThat(Amounts.count("100k")).hasValue(100_000);
        assertThat(Amounts.count("1.5M")).hasValue(1_500_000);
        assertThat(Amounts.count("1,000,000")).hasValue(1_000_000);
        assertThat(Amounts.count("-1")).hasValue(-1);
        assertThat(Amounts.count("1.5")).isEmpty();
        assertThat(Amounts.count("$5")).isEmpty();
    }
}
