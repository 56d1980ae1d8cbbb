package io.balsa.kit;

import io.vertx.junit5.VertxExtension;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sets a field to a started {@link TestMember} with an empty data directory. It has the life cycle
 * of a {@link TempVertx}, and runs in that Vert.x. The field may also be of a class whose
 * constructor takes the member, such as the clients of one protocol.
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith({VertxExtension.class, TempFields.class})
public @interface TempMember {
  /** Whether it has the options {@link TestMember#small} rather than the defaults. */
  boolean small() default false;
}
