package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.PythonScript;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard of a node that {@code statehouse.local()} started, which requires its owner's token. */
class DashboardLocalCase extends BrowserCase {
    @Test
    void footerCommandRunsWithoutRevealingTheToken(@TempDir Path directory) throws Exception {
        Path state = directory.resolve("my \"state\" <b> it's $HOME 100% a+b");
        try (var program = new PythonScript("local_node.py", state.toString(), directory)) {
            browser.open(program.send("url").replace("/ui/", "/ui/agent?agent=ada&key=plan&view=value"));
            browser.await("book a flight");
            browser.awaitTrue("document.querySelector('footer code').title.includes(' --address ')");

            assertThat(runInShell(command())).contains("book a flight");
            assertThat(browser.eval("location.href + document.documentElement.outerHTML"))
                    .doesNotContain(
                            Files.readString(state.resolve("local/token")).strip());
            assertThat(program.send("stop")).isEqualTo("stopped");
        }
    }
}
