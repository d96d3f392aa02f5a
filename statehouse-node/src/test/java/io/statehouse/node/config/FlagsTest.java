package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.statehouse.node.config.Flags.Action;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FlagsTest {
    private static Action parse(String... arguments) {
        return new Flags("statehoused 1.2.3").parse(arguments, Map.of("STATEHOUSE_NODE_ID", "from-env"));
    }

    @Test
    void flagsBecomeSettings() {
        Action wish = parse("--init", "--data-dir", "/d", "--members=n1=a:1/b:2", "--use-memory=false");

        assertThat(wish).isInstanceOfSatisfying(Action.Run.class, run -> {
            assertThat(run.settings().isOn(Setting.INIT)).isTrue();
            assertThat(run.settings().isOn(Setting.USE_MEMORY)).isFalse();
            assertThat(run.settings().text(Setting.DATA_DIR)).isEqualTo("/d");
            assertThat(run.settings().text(Setting.MEMBERS)).isEqualTo("n1=a:1/b:2");
            assertThat(run.settings().text(Setting.NODE_ID)).isEqualTo("from-env");
        });
    }

    @Test
    void configPrintTakesTheSameFlags() {
        Action wish = parse("config", "print", "--addr", "127.0.0.1:1");

        assertThat(wish)
                .isInstanceOfSatisfying(
                        Action.PrintConfig.class,
                        print -> assertThat(print.settings().describe())
                                .contains(
                                        "addr = 127.0.0.1:1  # flag --addr",
                                        "node.id = from-env  # env STATEHOUSE_NODE_ID"));
    }

    /** No shell takes them away from the args of a container; with them, the data would lie in a folder of the container. */
    @Test
    void quotesAroundAValueAreNoPartOfIt() {
        assertThat(parse("--data-dir=\"/d\"", "--node-id", "\u201cn7\u201d", "--members", "'n7=a:1/b:2'\u00a0"))
                .isInstanceOfSatisfying(Action.Run.class, run -> {
                    assertThat(run.settings().text(Setting.DATA_DIR)).isEqualTo("/d");
                    assertThat(run.settings().text(Setting.NODE_ID)).isEqualTo("n7");
                    assertThat(run.settings().text(Setting.MEMBERS)).isEqualTo("n7=a:1/b:2");
                });
        assertThat(parse("salvage", "\"/copy\"", "--data-dir", "/d"))
                .isEqualTo(new Action.Offline(new OfflineCommand.Salvage(Path.of("/copy"), Path.of("/d"))));
    }

    @Test
    void aFlagCountsBeforeACommandToo() {
        Action audit = new Action.Offline(new OfflineCommand.VerifyAudit(Path.of("/d/audit"), null));

        assertThat(parse("--data-dir", "/d", "verify-audit")).isEqualTo(audit);
        assertThat(parse("--data-dir", "/x", "verify-audit", "--data-dir", "/d"))
                .isEqualTo(audit);
        assertThat(parse("--help", "repair-log", "--data-dir", "/d")).isInstanceOf(Action.Print.class);
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> parse("--config", "/no/such/file", "config", "print"))
                .withMessageContaining("/no/such/file");
    }

    @Test
    void helpNamesEveryFlagAndItsVariable() {
        assertThat(parse("--help")).isInstanceOfSatisfying(Action.Print.class, say -> {
            for (Setting setting : Setting.values()) {
                assertThat(say.text()).contains(setting.flag()).contains(setting.env());
            }
        });
    }

    @Test
    void versionIsSaid() {
        assertThat(parse("--version")).isEqualTo(new Action.Print("statehoused 1.2.3"));
    }

    @Test
    void theAuditThatIsProvedIsThatOfTheDataDirectoryOrTheOneThatIsNamed() {
        assertThat(parse("verify-audit", "--data-dir", "/d"))
                .isEqualTo(new Action.Offline(new OfflineCommand.VerifyAudit(Path.of("/d/audit"), null)));
        assertThat(parse("verify-audit", "/copy", "--contains", "ab"))
                .isEqualTo(new Action.Offline(new OfflineCommand.VerifyAudit(Path.of("/copy"), "ab")));
        assertThat(parse("--help"))
                .isInstanceOfSatisfying(
                        Action.Print.class, say -> assertThat(say.text()).contains("verify-audit"));
    }

    @Test
    void anUnknownFlagIsRefused() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> parse("--data-dri", "/d"))
                .withMessageContaining("--data-dri");
    }
}
