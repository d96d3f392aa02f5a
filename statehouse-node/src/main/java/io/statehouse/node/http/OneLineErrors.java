package io.statehouse.node.http;

import io.statehouse.node.error.Refusals;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** Reports Jetty's own rejections and unexpected handler failures in one line instead of a stack trace. */
final class OneLineErrors implements Request.Handler {
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String reason = HttpStatus.getMessage(response.getStatus());
        String why = why(request);
        String line = response.getStatus() + " " + reason + (why == null || why.equals(reason) ? "" : ": " + why);
        RpcPage.respondText(response, callback, response.getStatus(), line + "\n");
        return true;
    }

    private static @Nullable String why(Request request) {
        return switch (request.getAttribute(ErrorHandler.ERROR_EXCEPTION)) {
            case HttpException refusal -> refusal.getReason();
            case Throwable failure -> Refusals.line(failure);
            case null, default -> (String) request.getAttribute(ErrorHandler.ERROR_MESSAGE);
        };
    }
}
