package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.statehouse.client.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks the mapping from a provider's raw response to its bill, with the cases that all clients share. */
class UsageCasesTest {
    @TestFactory
    Stream<DynamicTest> rawResponseHasItsUsage() throws IOException {
        JsonObject table = JsonParser.parseString(Files.readString(Path.of("../clients/usage-cases.json")))
                .getAsJsonObject();
        return Trees.objects(table, "cases").stream()
                .map(one -> dynamicTest(one.get("name").getAsString(), () -> check(one)));
    }

    private static void check(JsonObject one) {
        Bill bill = Bill.of(Json.parse(one.get("response").toString()));

        assertThat(Charge.counts(bill.usage())).isEqualTo(one.get("usage"));
        assertThat(bill.accuracy() != Bill.Accuracy.EXACT)
                .isEqualTo(
                        one.has("estimates") && one.getAsJsonObject("estimates").has("*"));
        if (one.has("rates")) {
            assertThat(bill.usage().reportedCost()).isNull();
        } else {
            assertThat(bill.usage().reportedCost())
                    .isEqualByComparingTo(one.get("cost").getAsString());
        }
    }
}
