package io.statehouse.cluster.browser;

import io.statehouse.client.Json;
import io.statehouse.cluster.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive's panel on the cluster page. */
class DashboardArchiveCase extends BrowserCase {
    @Test
    void thePanelShowsAnArchiveThatIsOffThenFailingThenCurrent(@TempDir Path directory) throws IOException {
        open("cluster");
        browser.await("Continuous backup is off");

        Path mount = Files.createFile(directory.resolve("mount"));
        var settings = Map.of("STATEHOUSE_ARCHIVE_URL", mount.resolve("archive").toString());
        try (var archiving = SingleNode.in(directory, settings).found();
                var client = archiving.client()) {
            client.put("ada", "plan", Json.of(1));
            browser.open("http://127.0.0.1:" + archiving.node().httpPort() + "/ui/cluster");
            browser.await("Failing");
            browser.await(" s behind");

            Files.delete(mount);
            client.admin().syncArchive();

            browser.await("to commit 1 (");
            browser.await(" ago, sent ");
            checkPage("cluster", "archiving");
        }
    }
}
