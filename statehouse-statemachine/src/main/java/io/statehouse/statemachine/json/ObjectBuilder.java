package io.statehouse.statemachine.json;

import io.statehouse.statemachine.json.JsonNode.JsonObject;
import org.jspecify.annotations.Nullable;

/** Makes an object member by member. It shares its members with the objects that it came from or has made, until it is changed. */
public final class ObjectBuilder {
    private ObjectMembers members;
    private boolean isShared = true;

    public ObjectBuilder(JsonObject first) {
        this.members = first.ordered();
    }

    /** Replaces the value of a name where it stands, or adds the member at the end. */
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
