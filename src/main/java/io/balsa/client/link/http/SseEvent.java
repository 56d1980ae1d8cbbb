package io.balsa.client.link.http;

import io.vertx.core.buffer.Buffer;

/**
 * One server-sent event.
 *
 * @param type {@code message} where it says nothing else
 * @param data its lines of data with line feeds between them
 */
record SseEvent(String type, Buffer data) {}
