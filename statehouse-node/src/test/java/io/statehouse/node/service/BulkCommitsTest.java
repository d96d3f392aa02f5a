package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.error.ServiceException;
import org.junit.jupiter.api.Test;

class BulkCommitsTest {
    @Test
    void theLargestCommitIsRefusedOnASmallHeapAndNamesTheRemedy() {
        assertThatThrownBy(() -> BulkCommits.requireHeap(33 << 20, 50_000, 512 << 20))
                .isInstanceOf(ServiceException.class)
                .hasMessageContaining("-Xmx");
        assertThatCode(() -> BulkCommits.requireHeap(33 << 20, 50_000, 1 << 30)).doesNotThrowAnyException();
    }
}
