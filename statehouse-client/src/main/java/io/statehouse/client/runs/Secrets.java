package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.statehouse.client.Json;
import java.util.regex.Pattern;

/** Replaces credentials in known formats before a value is hashed or stored. */
public final class Secrets {
    private static final String TOKENS = String.join(
            "|",
            "sk-[A-Za-z0-9_-]{20,}", // OpenAI, Anthropic
            "[sr]k_(?:live|test)_[A-Za-z0-9]{16,}", // Stripe
            "(?:AKIA|ASIA)[A-Z0-9]{16}(?![A-Za-z0-9+/])", // AWS
            "AIza[A-Za-z0-9_-]{35}(?![A-Za-z0-9+/])", // Google
            "gh[pousr]_[A-Za-z0-9]{36,}", // GitHub
            "github_pat_[A-Za-z0-9_]{22,}",
            "glpat-[A-Za-z0-9_-]{20,}", // GitLab
            "xox[abeprs]-[A-Za-z0-9-]{10,}", // Slack
            "hf_[A-Za-z0-9]{30,}", // Hugging Face
            "eyJ[A-Za-z0-9_-]{8,}\\.eyJ[A-Za-z0-9_-]{8,}\\.[A-Za-z0-9_-]{8,}"); // JSON Web Token

    // JSON inside a string spells a line break as a backslash and a letter.
    private static final Pattern SECRET = Pattern.compile("(?:(?<![A-Za-z0-9_-])|(?<=\\\\[nrt]))(?:" + TOKENS + ")"
            + "|(?<=Bearer )[A-Za-z0-9._~+/-]{20,}=*"
            + "|-----BEGIN [A-Z ]*PRIVATE KEY-----[\\s\\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|\\z)");

    private Secrets() {}

    /**
     * {@return a copy in which API keys, bearer tokens and private keys are replaced by {@code [masked]}}
     *
     * @param value any JSON value
     */
    public static Json mask(Json value) {
        return Trees.json(mask(Trees.of(value)));
    }

    private static JsonElement mask(JsonElement value) {
        if (value instanceof JsonObject object) {
            var masked = new JsonObject();
            object.asMap().forEach((name, member) -> masked.add(mask(name), mask(member)));
            return masked;
        }
        if (value instanceof JsonArray array) {
            return Trees.of(array.asList().stream().map(Secrets::mask).toList());
        }
        return value instanceof JsonPrimitive text && text.isString() ? Trees.of(mask(text.getAsString())) : value;
    }

    private static String mask(String text) {
        return SECRET.matcher(text).replaceAll("[masked]");
    }
}
