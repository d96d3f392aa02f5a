package io.statehouse.statemachine.json;

import io.statehouse.statemachine.json.JsonNode.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Builds an object member by member. It shares its members, copy-on-write, with the initial object and built objects.
 */
public final class ObjectBuilder {
    private ObjectMembers members;
    private boolean isShared = true;

    public ObjectBuilder(JsonObject first) {
        this.members = first.ordered();
    }

    /** Replaces a member's value in place, or appends a new member. */
    public void set(String name, JsonNode value) {
        if (isShared) {
            members = members.isEmpty() ? new ObjectMembers() : new ObjectMembers(members);
            isShared = false;
        }
        members.set(name, value);
    }

    public @Nullable JsonNode get(String name) {
        return members.get(name);
    }

    public JsonObject build() {
        isShared = true;
        return new JsonObject(members);
    }
}
