package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalSettingsTest {
    private static final Path ROOT = Path.of("/");

    @ParameterizedTest
    @ValueSource(strings = {"STATEHOUSE_ARCHIVE_URL", "STATEHOUSE_ARCHIVE_KEY_FILE", "STATEHOUSE_AGENT_REDUCERS_DIR"})
    void relativePathIsRefusedOnlyOutsideTheProgramsDirectory(String variable) {
        assertThatThrownBy(() -> LocalSettings.requireResolvablePaths(Map.of(variable, "./backup"), ROOT))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(variable, "./backup", "use an absolute path");
        assertThatCode(() -> {
                    LocalSettings.requireResolvablePaths(Map.of(variable, "backup"), Path.of("/project"));
                    LocalSettings.requireResolvablePaths(Map.of(variable, "backup", "STATEHOUSE_LOCAL_CWD", "1"), ROOT);
                })
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/backup", "~/backup", "file:///backup", "s3://bucket/prefix"})
    void absoluteLocationIsAcceptedAnywhere(String url) {
        assertThatCode(() -> LocalSettings.requireResolvablePaths(Map.of("STATEHOUSE_ARCHIVE_URL", url), ROOT))
                .doesNotThrowAnyException();
    }
}
