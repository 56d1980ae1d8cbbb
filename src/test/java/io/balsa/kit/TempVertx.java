package io.balsa.kit;

import io.vertx.junit5.VertxExtension;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sets a field to a Vert.x from vertx-junit5, as {@code @TempDir} sets one to a directory: a static
 * field for the class, any other for each test. It is set before the life-cycle methods run, but
 * after field initializers, and closed after them.
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith({VertxExtension.class, TempFields.class})
public @interface TempVertx {}
