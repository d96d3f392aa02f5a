package io.statehouse.node;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.statehouse.proto.text.Printable;

/** Escapes log messages so that caller-supplied text cannot inject line breaks or terminal control sequences. */
public final class PrintableMessage extends ClassicConverter {
    @Override
    public String convert(ILoggingEvent event) {
        return Printable.of(event.getFormattedMessage());
    }
}
