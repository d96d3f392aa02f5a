package io.statehouse.node.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.shipped.EnumConstant;
import io.statehouse.node.shipped.GeneratedBlock;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.raft.LogException;
import io.statehouse.raft.NotReady;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Generates the manual's tables of error codes, exit codes and reasons from the comments of their constants. */
class ErrorsPageTest {
    private static final String PAGE = "errors.md";
    private static final Pattern JSON_RPC_CODE = Pattern.compile("/\\*\\*(.*)\\*/\n.* = (-32\\d+);");

    @Test
    void errorCodesAreCurrent() throws IOException {
        List<EnumConstant> kinds =
                EnumConstant.allIn("statehouse-agent/src/main/java/io/statehouse/node/error/ErrorKind.java");

        assertThat(kinds)
                .as("the kinds that have a comment")
                .map(ErrorsPageTest::code)
                .containsExactlyInAnyOrderElementsOf(
                        EnumSet.complementOf(EnumSet.of(ErrorCode.UNKNOWN, ErrorCode.UNRECOGNIZED)));
        GeneratedBlock.assertCurrent(
                PAGE,
                "ErrorKind.java",
                "| code | gRPC and HTTP status | cause and remedy |\n|---|---|---|\n"
                        + kinds.stream().map(ErrorsPageTest::errorRow).collect(Collectors.joining()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "statehouse-raft/src/main/java/io/statehouse/raft/ExitCode.java",
                "statehouse-client/src/main/java/io/statehouse/cli/command/CommandExit.java"
            })
    void exitCodesAreCurrent(String file) throws IOException {
        List<EnumConstant> codes = EnumConstant.allIn(file);

        assertThat(Files.readAllLines(Path.of("..", file)))
                .filteredOn(line -> line.matches(" +[A-Z_]+\\(\\d+\\)[,;]"))
                .as("every exit code has a comment")
                .hasSameSizeAs(codes);
        GeneratedBlock.assertCurrent(
                PAGE,
                file.substring(file.lastIndexOf('/') + 1),
                "| code | name | meaning |\n|---|---|---|\n"
                        + codes.stream()
                                .map(code ->
                                        "| %s | `%s` | %s |\n".formatted(code.argument(), code.name(), code.comment()))
                                .collect(Collectors.joining()));
    }

    @Test
    void jsonRpcCodesAreCurrent() throws IOException {
        String source = Files.readString(Path.of("src/main/java/io/statehouse/node/http/JsonRpc.java"));
        String rows = JSON_RPC_CODE
                .matcher(source)
                .results()
                .map(code -> "| %s | %s |\n".formatted(code.group(2), EnumConstant.markdown(code.group(1))))
                .collect(Collectors.joining());

        assertThat(source.lines())
                .filteredOn(line -> line.contains(" = -32"))
                .as("every code has a comment")
                .hasSameSizeAs(rows.lines().toList());
        GeneratedBlock.assertCurrent(PAGE, "JsonRpc.java", "| code | cause |\n|---|---|\n" + rows);
    }

    @Test
    void reasonsAreCurrent() throws IOException {
        assertReasonsAreCurrent("NotReady.java", NotReady.Reason.values());
        assertReasonsAreCurrent("LogException.java", LogException.Reason.values());
    }

    private static void assertReasonsAreCurrent(String file, Enum<?>[] all) throws IOException {
        List<EnumConstant> reasons = EnumConstant.allIn("statehouse-raft/src/main/java/io/statehouse/raft/" + file);

        assertThat(reasons).as("every reason has a comment").hasSameSizeAs(all);
        GeneratedBlock.assertCurrent(
                "operations.md",
                file,
                "| reason | cause and remedy |\n|---|---|\n"
                        + reasons.stream()
                                .map(reason -> "| `%s` | %s |\n".formatted(reason.name(), reason.comment()))
                                .collect(Collectors.joining()));
    }

    private static String errorRow(EnumConstant kind) {
        var error = new ServiceException(ErrorKind.valueOf(kind.name()), "", Map.of());
        var status = StatusMapper.toStatus(error).getStatus();
        int http = ConnectError.of(status, new Metadata()).httpStatus();
        return "| `%s` | %s %d | %s |\n".formatted(code(kind), status.getCode(), http, kind.comment());
    }

    private static ErrorCode code(EnumConstant kind) {
        return kind.name().equals(ErrorKind.NOT_FOUND.name())
                ? ErrorCode.KEY_NOT_FOUND
                : ErrorCode.valueOf(kind.name());
    }
}
