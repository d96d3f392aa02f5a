package io.statehouse.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.cli.command.GlobalOptions;
import io.statehouse.client.Read;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OptionValuesTest {
    @ParameterizedTest
    @CsvSource({
        "10, PT10S",
        "2.5, PT2.5S",
        "500ms, PT0.5S",
        "1.5ms, PT0.0015S",
        "10s, PT10S",
        "2m, PT2M",
        "0.5m, PT30S",
        "5 sec, PT5S",
        "1h, PT1H"
    })
    void durationsAreSecondsUnlessTheySayOtherwise(String text, Duration duration) {
        assertThat(OptionValues.duration(text, "--timeout")).isEqualTo(duration);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "ms", "0", "-1", "8d", "ten", "8e9", "NaN", "1e-10", "1e999999999"})
    void whatIsNoDurationIsRefusedByTheNameOfItsOption(String text) {
        assertThatThrownBy(() -> OptionValues.duration(text, "--timeout"))
                .isInstanceOf(UsageError.class)
                .hasMessageStartingWith("--timeout is '" + text + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "30", "0s", "soon", "999999999d"})
    void whatIsNoAgeIsRefusedByTheNameOfItsOption(String text) {
        assertThatThrownBy(() -> OptionValues.age(text, "--ttl"))
                .isInstanceOf(UsageError.class)
                .hasMessageStartingWith("--ttl is '" + text + "'");
        assertThat(OptionValues.age("2 weeks", "--ttl")).isEqualTo(Duration.ofDays(14));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-11-21T10:15:30Z, 2026-11-21T10:15:30Z",
        "2026-11-21T10:15:30.123Z, 2026-11-21T10:15:30.123Z",
        "2026-11-21T10:15:30+01:00, 2026-11-21T09:15:30Z",
        "2026-11-21T10:15-05:00, 2026-11-21T15:15:00Z",
        "2026-11-21T10:15:30+0100, 2026-11-21T09:15:30Z",
        "2026-11-21 10:15:30 +0100, 2026-11-21T09:15:30Z",
        "2026-11-21T10:15:30, 2026-11-21T10:15:30Z",
        "2026-11-21T10:15, 2026-11-21T10:15:00Z",
        "2026-11-21 10:15, 2026-11-21T10:15:00Z",
        "2026-11-21, 2026-11-21T00:00:00Z"
    })
    void timesWithoutAZoneAreUtcWhateverTheMachineSays(String text, Instant time) {
        assertThat(Moment.parse(text)).isEqualTo(new Moment.Time(time));
    }

    @Test
    void aNumberIsACommitTs() {
        assertThat(Moment.parse("1041")).isEqualTo(new Moment.Commit(1_041));
        assertThat(Moment.parse("1041").of(Read.local())).isEqualTo(Read.local().asOf(1_041));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "-1", "1.5", "yesterday", "2026-13-01", "2026-11-21  10:15", "99999999999999999999", "T"})
    void whatIsNoMomentIsRefused(String text) {
        assertThatThrownBy(() -> Moment.parse(text)).isInstanceOf(UsageError.class);
    }

    @Test
    void labelsKeepTheirOrderAndEverythingBehindTheFirstEqualsSign() {
        assertThat(OptionValues.labels(List.of("b=1", "a=x=y", "c=")))
                .containsExactly(Map.entry("b", "1"), Map.entry("a", "x=y"), Map.entry("c", ""));
    }

    @Test
    void anAddressOverrulesOneThatCannotBeReadButNotItsTls() {
        var options = new GlobalOptions();
        options.address = "n1:7";
        var given = options.clientOptions(Map.of("STATEHOUSE_ADDRESS", "https://state_n1:7"));

        assertThat(given.endpoints()).containsExactly("n1:7");
        assertThat(given.access().tls()).isNotNull();
    }

    @Test
    void quotesAroundATimelineAreNoPartOfIt() {
        assertThat(new GlobalOptions().timeline(Map.of("STATEHOUSE_TIMELINE", "\"try\"")))
                .isEqualTo("try");
    }

    @Test
    void freshnessIsOneOfThree() {
        assertThat(OptionValues.read("linearizable")).isEqualTo(Read.linearizable());
        assertThat(OptionValues.read("Local")).isEqualTo(Read.local());
        assertThat(OptionValues.read("at-least:7")).isEqualTo(Read.atLeast(7));
    }
}
