package io.balsa.kit;

import io.vertx.core.ThreadingModel;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Passes each {@link ThreadingModel} that a verticle can have to a parameterized test or class,
 * usually for a {@link TestVerticle}.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@EnumSource(
    value = ThreadingModel.class,
    names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
public @interface OnEachThreadingModel {}
