package io.statehouse.node.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.shipped.ManualTable;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.raft.ExitCode;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manual lists every error with its status, and every exit code of the daemon. */
class ErrorsPageTest {
    private static final String PAGE = "errors.md";

    @Test
    void everyErrorIsListedWithItsStatus() {
        Map<String, String> statuses = new TreeMap<>();
        for (ErrorKind kind : ErrorKind.values()) {
            var status = StatusMapper.toStatus(new ServiceException(kind, "", Map.of()))
                    .getStatus();
            int http = ConnectError.of(status, new Metadata()).httpStatus();
            String name = kind == ErrorKind.NOT_FOUND ? ErrorCode.KEY_NOT_FOUND.name() : kind.name();
            statuses.put(name, status.getCode() + " " + http);
        }

        assertThat(cells("Error codes", 0, 1)).isEqualTo(statuses);
        assertThat(statuses.keySet())
                .isEqualTo(EnumSet.complementOf(EnumSet.of(ErrorCode.UNKNOWN, ErrorCode.UNRECOGNIZED)).stream()
                        .map(ErrorCode::name)
                        .collect(Collectors.toSet()));
    }

    @Test
    void everyExitCodeIsListed() {
        Map<String, String> numbers = new TreeMap<>();
        Arrays.stream(ExitCode.values()).forEach(code -> numbers.put(code.name(), Integer.toString(code.number())));

        assertThat(cells("Exit codes of statehoused", 1, 0)).isEqualTo(numbers);
    }

    private static Map<String, String> cells(String section, int name, int cell) {
        Map<String, String> cells = new TreeMap<>();
        ManualTable.rows(PAGE, section, name).forEach((key, row) -> cells.put(key, row.get(cell)));
        return cells;
    }
}
