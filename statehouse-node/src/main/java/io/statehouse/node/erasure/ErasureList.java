package io.statehouse.node.erasure;

import io.statehouse.node.error.ServiceException;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Reads the file that {@code statehousectl erasure export} writes: one JSON object per line, with an opaque record in Base64. */
public final class ErasureList {
    private static final int DEPTH_MAX = 2;

    private ErasureList() {}

    /** Returns the erasures in a file; throws {@link IOException} if it cannot be read or is not such a list. */
    public static List<ErasureReceipt> read(Path file) throws IOException {
        List<ErasureReceipt> list = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.isBlank()) {
                list.add(parse(line, list.size() + 1));
            }
        }
        return list;
    }

    /** Erasures are numbered without gaps, so a missing line shows. */
    private static ErasureReceipt parse(String line, long number) throws IOException {
        String problem = "line " + number + " is not erasure " + number + " as statehousectl erasure export writes it";
        try {
            if (new JsonGuard(DEPTH_MAX).parse("line", line.getBytes(StandardCharsets.UTF_8))
                            instanceof JsonObject object
                    && object.members().get("record") instanceof JsonString record) {
                ErasureReceipt receipt =
                        ErasureCodec.decodeReceipt(Base64.getDecoder().decode(record.value()));
                if (receipt.number() == number) {
                    return receipt;
                }
            }
        } catch (ServiceException | StoreFailedException | IllegalArgumentException e) {
            throw new IOException(problem, e);
        }
        throw new IOException(problem);
    }
}
