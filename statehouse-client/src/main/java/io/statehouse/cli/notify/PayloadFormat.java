package io.statehouse.cli.notify;

import io.statehouse.client.Json;
import io.statehouse.proto.text.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The format of a webhook's request body. */
enum PayloadFormat {
    /** The structure that Standard Webhooks recommends. */
    JSON,
    /** A message for a Slack incoming webhook. */
    SLACK;

    /** @param dashboard the dashboard's URL, ending with a slash */
    String render(Notification notification, String namespace, String dashboard) {
        String url = dashboard + notification.link();
        Map<String, Object> body = new LinkedHashMap<>();
        switch (this) {
            case JSON -> {
                body.put("id", notification.id());
                body.put("type", notification.type().text());
                body.put("timestamp", notification.time().toString());
                body.put("namespace", namespace);
                body.put("summary", notification.summary());
                body.put("url", url);
                body.put("data", notification.data());
            }
            case SLACK -> {
                String summary = escapeForSlack(Printable.of(notification.summary() + details(notification)));
                body.put("text", summary + " <" + escapeForSlack(url) + "|Open in Statehouse>");
                body.put("unfurl_links", false);
                body.put("unfurl_media", false);
            }
        }
        return Json.of(body).text();
    }

    /** Returns the values that a summary leaves out: the chosen arguments and labels, and a limit's group. */
    private static String details(Notification notification) {
        List<String> values = new ArrayList<>();
        for (Object member : notification.data().values()) {
            if (member instanceof Map<?, ?> named) {
                named.forEach((name, value) -> values.add(name + ": " + value));
            }
        }
        return values.isEmpty() ? "" : " (" + String.join(", ", values) + ")";
    }

    /** Keeps an agent's text from becoming a mention or a disguised link. */
    private static String escapeForSlack(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
