package io.statehouse.statemachine.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectMembersTest {
    private static final JsonNode ONE = new JsonNumber("1");

    /** Below, at and above the size from which names are hashed. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 5, 8, 9, 100})
    void itIsTheMapThatALinkedHashMapWouldBe(int names) {
        var members = new ObjectMembers();
        var model = new LinkedHashMap<String, JsonNode>();
        for (int i = 0; i < 2 * names; i++) {
            String name = "n" + (names - i % names);
            JsonNode value = new JsonNumber(Integer.toString(i));
            assertThat(members.set(name, value)).isEqualTo(model.put(name, value) == null);
        }

        for (ObjectMembers same : List.of(members, new ObjectMembers(members), new ObjectMembers(model))) {
            assertThat(same).containsExactlyEntriesOf(model).hasSameHashCodeAs(model);
            assertThat(model.equals(same)).isTrue();
            assertThat(same.get("absent")).isNull();
            assertThat(same.containsKey("absent")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 9})
    void aChangedCopyLeavesTheObjectAsItWas(int names) {
        JsonObject before = JsonObject.EMPTY;
        for (int i = 0; i < names; i++) {
            before = before.with("n" + i, ONE);
        }

        JsonObject after = before.with("n0", new JsonNumber("2")).with("new", ONE);
        JsonObject other = before.with("other", ONE);

        assertThat(before.members()).hasSize(names).containsEntry("n0", ONE).doesNotContainKeys("new", "other");
        assertThat(after.members()).containsEntry("new", ONE).doesNotContainKey("other");
        assertThat(other.members()).containsEntry("other", ONE);
    }

    /** Plug-ins get these maps. */
    @Test
    void theMembersOfAnObjectCannotBeChanged() {
        Map<String, JsonNode> members = new JsonObject(Map.of("a", ONE)).members();

        assertThatThrownBy(() -> members.put("b", ONE)).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> members.remove("a")).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(members::clear).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> members.replaceAll((name, value) -> ONE))
                .isInstanceOf(UnsupportedOperationException.class);
    }
}
