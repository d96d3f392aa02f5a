package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Commit;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The dashboard shows history that an erasure has rewritten. */
class DashboardErasureCase extends BrowserCase {
    @Test
    void erasedValuesAndNamesAreGoneAndTheirNeighborsAreShown() {
        String transaction;
        try (var client = connect()) {
            client.put("ada", "key", Json.of("secret-1"));
            transaction = client.commit(Commit.builder()
                            .read(new StateKey("default", "ada", "key"), 1)
                            .put("ada", "key", Json.of("secret-2"))
                            .put("secret-name", "key", Json.of(1))
                            .put("ada", "neighbor", Json.of("untouched"))
                            .build())
                    .transactionId();
            client.put("ada", "key", Json.of("rotated"));
            client.erasures().erase("leak", ErasureTarget.past("ada", "key"));
            client.erasures().erase("request", List.of(ErasureTarget.agent("secret-name")), true);
        }

        open("transaction?id=" + transaction);
        requireShown("untouched");
        assertThat(textOf("table")).contains("erased").doesNotContain("retention");

        open("agent?ns=default&agent=ada&key=key&view=versions");
        requireShown("rotated");

        open("agents");
        requireShown("ada");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    private void requireShown(String text) {
        browser.await(text);
        browser.awaitSettled();
        assertThat(browser.text()).doesNotContain("secret");
    }
}
